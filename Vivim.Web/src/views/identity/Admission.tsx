import { useEffect, useState } from "react";
import { device, me, noteAdmission } from "../../device/device.ts";
import { listen } from "../../device/tabs.ts";
import { keysOf } from "../../node/persons.ts";
import { listOutbox } from "../../outbox/outbox.ts";
import { didKey } from "../../protocol/did.ts";
import { deviceRequest } from "../../protocol/signing.ts";
import { t } from "../../strings.ts";
import { Alone } from "../frame/Alone.tsx";
import { Copyable } from "../frame/Copyable.tsx";
import { useLoaded, useNews } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";
import { Outbox } from "../Outbox.tsx";
import { Erase } from "./Erase.tsx";

const ALLOW = "--allow token --allow post --allow react --allow follow";

async function look(): Promise<{ isAdmitted: boolean; request?: string }> {
  const { did, key } = me();
  const own = didKey(key.publicKey);
  const { signingKey, devices } = await keysOf(did);
  const isAdmitted = signingKey === own || devices.some((one) => one.key === own);
  if (isAdmitted) await noteAdmission();
  return { isAdmitted, request: signingKey && !isAdmitted ? await deviceRequest(key, device.genesis.chainId, did) : undefined };
}

/** Waits until a proof shows that this browser's key signs for its identity, by a registration or by an approval. */
export default function Admission({ onAdmitted }: { onAdmitted: () => void }) {
  const { value, error } = useLoaded(look, [useNews("block"), useNews("sent")]);
  const hasFailed = useLoaded(listOutbox, [useNews("outbox")]).value?.some(({ entry }) => entry.failure !== undefined);
  const [delay, setDelay] = useState("");
  useEffect(() => listen("delayed", setDelay), []);

  useEffect(() => {
    if (!value?.isAdmitted) return;
    // Settings shows the answer. Some browsers ask the person, which must not hold up the page.
    void navigator.storage.persist();
    onAdmitted();
  }, [value]);

  return (
    <Alone title={value?.request ? t.admission.approveTitle : t.admission.registerTitle}>
      <p>{value?.request ? t.admission.approve : t.admission.register}</p>
      {value?.request && (
        <>
          <Copyable name={t.admission.request} value={value.request} />
          <p>{t.admission.byCommand}</p>
          <Copyable name={t.admission.command} value={`vivim device approve browser ${value.request} ${ALLOW}`} />
        </>
      )}
      {hasFailed ? <Outbox /> : <p role="status">{delay && t.outbox.delayed(delay)}</p>}
      <Problem error={error} />
      <Erase />
    </Alone>
  );
}

// The private and the public block of a person: docs/spec/social.md#blocks.
import { useQuery } from "@tanstack/react-query";
import { stateKey } from "@vivim/client/internal/protocol/records.ts";
import { decodeBody } from "@vivim/client/internal/transactions/entry.ts";
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { getViewer, requireSession } from "../device/device.ts";
import { prove } from "../node/facts.ts";
import { enqueue, listEntries } from "../outbox/outbox.ts";
import { type PendingEntry, usePendingEntries } from "../outbox/pending.ts";
import { formatPerson } from "../people/known-names.ts";
import type { Person } from "../people/queries.ts";
import { toast } from "../ui/toast.tsx";
import { setPreference } from "./preferences.ts";

/** Blocks a person at the user's operator, and with `isPublic` on the chain too. */
export async function block(person: Person, isPublic: boolean): Promise<void> {
  const isNew = isPublic && !(await checkPublicBlock(person.did));
  await setPreference(PreferenceKind.BLOCK, person.did, "confirmed");
  const name = formatPerson(person);
  if (isNew) await enqueue(`Block ${name} publicly`, { case: "blockPerson", value: { person: person.did } });
  toast(`Blocked ${name}. You can undo this in Settings.`);
}

/** Lifts both kinds of block. */
export async function unblock(person: Person): Promise<void> {
  const isPublic = await checkPublicBlock(person.did);
  await setPreference(PreferenceKind.BLOCK, person.did, "");
  const name = formatPerson(person);
  if (isPublic) await enqueue(`Unblock ${name}`, { case: "unblockPerson", value: { person: person.did } });
  toast(`Unblocked ${name}`);
}

/** Whether the user blocks a person on the chain, once the outbox is sent. Undefined while that is unknown. */
export function useIsBlockedPublicly(did: string): boolean | undefined {
  const viewer = getViewer();
  const { data } = useQuery({
    queryKey: ["graph", "block", did],
    queryFn: () => proveBlock(did),
    enabled: viewer !== undefined && viewer !== did,
  });
  const actions = usePendingEntries().map(({ action }) => action);
  return findPending(actions, did) ?? data;
}

async function checkPublicBlock(did: string): Promise<boolean> {
  const actions = (await listEntries()).flatMap(({ entry }) =>
    entry.failure === undefined ? decodeBody(entry).action : [],
  );
  return findPending(actions, did) ?? proveBlock(did);
}

function findPending(actions: PendingEntry["action"][], did: string): boolean | undefined {
  const last = actions.findLast(
    (one) => (one.case === "blockPerson" || one.case === "unblockPerson") && one.value.person === did,
  );
  return last && last.case === "blockPerson";
}

async function proveBlock(did: string): Promise<boolean> {
  return (await prove(stateKey.block(requireSession().did, did))).value !== null;
}

import { useState } from "react";
import { me } from "../../device/device.ts";
import { DevicePermission } from "../../gen/vivim/v1/transaction_pb.js";
import { keysOf } from "../../node/persons.ts";
import { enqueue } from "../../outbox/outbox.ts";
import { didKey } from "../../protocol/did.ts";
import { parseDeviceRequest } from "../../protocol/signing.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { Input } from "../../ui/field.tsx";
import { useAction, useLoaded, useNews } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";

/** What this page needs, ascending. */
const PERMISSIONS = [DevicePermission.FOLLOW, DevicePermission.TOKEN, DevicePermission.POST, DevicePermission.REACT];

/** The devices, from proofs. Only a browser with the signing key can change them. */
export function Devices() {
  const keys = useLoaded(() => keysOf(me().did), [useNews("sent")]);
  const { error, handle } = useAction();
  if (!keys.value) return <Problem error={keys.error} />;
  const { signingKey, devices } = keys.value;
  const own = didKey(me().key.publicKey);
  const remove = (key: string, name: string) => handle(() => enqueue(t.devices.remove(name), { case: "removeDevice", value: { key } }));
  return (
    <>
      <p>{signingKey === own ? t.devices.isSigner : devices.some(({ key }) => key === own) ? t.devices.isDevice : t.devices.isRemoved}</p>
      {devices.map(({ key, name, permissions }) => (
        <div key={key} className="flex items-center justify-between gap-2 rounded-lg border p-3">
          <p className="text-sm">
            <strong>{name}</strong> {key === own && t.devices.thisBrowser} {t.devices.may(permissions)}
            <code className="block text-xs text-muted-foreground">{key}</code>
          </p>
          {signingKey === own && (
            <Button variant="destructive" className="shrink-0" onClick={remove(key, name)}>{t.devices.remove(name)}</Button>
          )}
        </div>
      ))}
      <Problem error={error} />
      {signingKey === own && <Approve />}
    </>
  );
}

function Approve() {
  const [name, setName] = useState("");
  const [typed, setTyped] = useState("");
  const { error, handle } = useAction();

  async function approve(): Promise<void> {
    const request = parseDeviceRequest(typed.trim());
    if (!request) throw new Error(t.devices.noRequest);
    const device = { key: didKey(request.publicKey), name, purpose: "device", permissions: PERMISSIONS };
    await enqueue(t.outbox.addDevice(name), { case: "addDevice", value: { device, consent: request.consent } });
    setName("");
    setTyped("");
  }

  return (
    <form onSubmit={handle(approve)} className="grid gap-3">
      <Input
        label={t.devices.request}
        hint={t.devices.requestHint}
        required
        value={typed}
        onChange={({ target }) => setTyped(target.value)}
      />
      <Input
        label={t.devices.name}
        hint={t.devices.nameHint}
        required
        pattern="[\w.\-]{1,32}"
        value={name}
        onChange={({ target }) => setName(target.value)}
      />
      <Problem error={error} />
      <Button type="submit" variant="outline">{t.devices.approve}</Button>
    </form>
  );
}

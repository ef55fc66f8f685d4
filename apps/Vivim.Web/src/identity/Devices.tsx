import { MonitorSmartphone, Plus } from "lucide-react";
import { type ReactNode, useState } from "react";
import { useStore } from "../device/store.ts";
import { enqueue } from "../outbox/outbox.ts";
import { Depth } from "../outbox/Depth.tsx";
import { usePendingEntries } from "../outbox/pending.ts";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { CardDescription } from "../ui/card.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Waiting } from "../ui/screen.tsx";
import { type Access, formatPermission, type Role } from "./access.ts";
import { linkedRequest } from "./approval.ts";
import { ApproveDeviceDialog } from "./ApproveDeviceDialog.tsx";

const ROLES: Record<Role, string> = {
  "signing-key": "This browser holds your signing key, so it can approve and revoke other devices.",
  device: "Only the browser or command line that holds your signing key can approve and revoke devices.",
  none: "This browser is no longer one of your devices.",
  unregistered: "This node does not know your account. It may still be catching up.",
};

/** The account's devices. Only the signing key can change them. */
export function Devices({ access }: { access: Access }): ReactNode {
  const [isApproving, setApproving] = useState(false);
  const linked = useStore(linkedRequest);
  const isChanging = usePendingEntries().some(
    ({ action }) => action.case === "addDevice" || action.case === "removeDevice",
  );
  const canChange = access.role === "signing-key";

  function close(): void {
    setApproving(false);
    linkedRequest.set(undefined);
  }

  return (
    <>
      <CardDescription>{ROLES[access.role]}</CardDescription>
      <ul aria-label="Devices" className="divide-y rounded-xl border empty:hidden">
        {access.devices.map((device) => (
          <DeviceRow key={device.key} device={device} canRevoke={canChange} />
        ))}
      </ul>
      {isChanging && <Waiting>Updating your devices…</Waiting>}
      {isChanging && <Depth />}
      {canChange && (
        <Button variant="secondary" className="self-start" onClick={() => setApproving(true)}>
          <Plus />
          Approve a device
        </Button>
      )}
      {(isApproving || linked !== undefined) && (
        <ApproveDeviceDialog devices={access.devices} linked={linked} onClose={close} />
      )}
    </>
  );
}

function DeviceRow({ device, canRevoke }: { device: Access["devices"][number]; canRevoke: boolean }): ReactNode {
  const [isRevoking, setRevoking] = useState(false);
  const { key, name } = device;
  return (
    <li className="flex items-center gap-3 p-3">
      <MonitorSmartphone className="size-5 shrink-0 text-muted-foreground" />
      <div className="min-w-0 grow">
        <p className="font-semibold wrap-anywhere">
          <bdi>{name}</bdi> {device.isOwn && <Badge variant="success">This browser</Badge>}{" "}
          {device.isExpired && <Badge variant="warning">Expired</Badge>}
        </p>
        <p className="text-sm text-muted-foreground">{device.permissions.map(formatPermission).join(", ")}</p>
        <code className="block truncate text-xs text-muted-foreground">{key}</code>
      </div>
      {canRevoke && (
        <Button variant="outline" size="sm" aria-label={`Revoke ${name}`} onClick={() => setRevoking(true)}>
          Revoke
        </Button>
      )}
      {isRevoking && (
        <ConfirmDialog
          title={`Revoke ${name}?`}
          description="That device can no longer act for you or get new messages, and what it has not sent yet is lost. What it has posted stays, and it keeps the messages that it has."
          confirmLabel="Revoke"
          onConfirm={() => enqueue(`Revoke the device ${name}`, { case: "removeDevice", value: { key } })}
          onClose={() => setRevoking(false)}
        />
      )}
    </li>
  );
}

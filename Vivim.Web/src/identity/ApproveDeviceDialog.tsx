import { useMutation } from "@tanstack/react-query";
import { type ReactNode, type SubmitEvent, useState } from "react";
import { device, requireSession } from "../device/device.ts";
import { MESSAGES_PURPOSE } from "../messages/keys/records.ts";
import { enqueue } from "../outbox/outbox.ts";
import { didKey } from "../protocol/did.ts";
import type { DeviceRecord } from "../protocol/records.ts";
import { isSignedBy } from "../protocol/signature.ts";
import { encodeConsent, parseDeviceRequest } from "../protocol/signing.ts";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Dialog, DialogFooter } from "../ui/dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { APP_PERMISSIONS } from "./access.ts";

const MAX_DEVICES = 16;

/** Takes another browser's request, and adds its key to the account. */
export function ApproveDeviceDialog({ devices, onClose }: { devices: DeviceRecord[]; onClose: () => void }): ReactNode {
  const [request, setRequest] = useState("");
  const [name, setName] = useState("");
  const approve = useMutation({ mutationFn: () => approveDevice(request, name, devices), onSuccess: onClose });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    approve.mutate();
  }

  return (
    <Dialog
      title="Approve a device"
      description="On the new device, choose “Sign in” and then “Approve from another device”."
      onClose={onClose}
    >
      <form onSubmit={submit} className="grid grid-cols-1 gap-4">
        <Field label="Device request">
          <Textarea
            required
            spellCheck={false}
            placeholder="device:…"
            className="font-mono break-all"
            value={request}
            onChange={(event) => setRequest(event.target.value)}
          />
        </Field>
        <Field label="Device name" hint="Such as “phone”. The name is public.">
          <Input required value={name} onChange={(event) => setName(event.target.value)} />
        </Field>
        <Alert variant="warning">
          The device can read your messages, and post and act as you. Approve only a request that you made yourself.
        </Alert>
        <ErrorAlert error={approve.error} />
        <DialogFooter>
          <Button variant="secondary" onClick={onClose}>
            Cancel
          </Button>
          <Button type="submit" disabled={approve.isPending}>
            Approve
          </Button>
        </DialogFooter>
      </form>
    </Dialog>
  );
}

/** Validates what the chain would refuse later, while the user can still correct it. */
async function approveDevice(typedRequest: string, typedName: string, devices: DeviceRecord[]): Promise<void> {
  const request = parseDeviceRequest(typedRequest);
  if (!request) {
    throw new Error("This is not a whole request. A request is “device:” and 128 more characters.");
  }
  const { publicKey, consent } = request;
  if (!isSignedBy(publicKey, encodeConsent(device.genesis.chainId, requireSession().did), consent)) {
    throw new Error("This request is for another account, or it has a typing error.");
  }
  const key = didKey(publicKey);
  if (devices.some((known) => known.key === key)) {
    throw new Error("This device is already approved.");
  }
  if (devices.length >= MAX_DEVICES) {
    throw new Error(`An account has at most ${MAX_DEVICES} devices. Revoke one first.`);
  }
  const name = typedName.trim().replace(/\s+/g, "-");
  if (!/^[\w.-]{1,32}$/.test(name)) {
    throw new Error("A device name has 1 to 32 characters: A to Z, digits, hyphens, dots or underscores.");
  }
  const entry = { key, name, purpose: MESSAGES_PURPOSE, permissions: APP_PERMISSIONS };
  await enqueue(`Approve the device ${name}`, { case: "addDevice", value: { device: entry, consent } });
}

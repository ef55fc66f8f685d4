// Adds another device's key to the account.
import { MESSAGES_PURPOSE } from "@vivim/client/internal/messages/keys/records.ts";
import { didKey } from "@vivim/client/internal/protocol/did.ts";
import type { DeviceRecord } from "@vivim/client/internal/protocol/records.ts";
import { isSignedBy } from "@vivim/client/internal/protocol/signature.ts";
import { encodeConsent, parseDeviceRequest } from "@vivim/client/internal/protocol/signing.ts";
import { device, requireSession } from "../device/device.ts";
import { createStore } from "../device/store.ts";
import { expectDevice } from "../keys/watch.ts";
import { enqueue } from "../outbox/outbox.ts";
import { cleanName } from "../text/plain.ts";
import { APP_PERMISSIONS } from "./access.ts";
import { nameDevice } from "./device-names.ts";
import { readFragment } from "./links.ts";

const MAX_DEVICES = 16;
const MAX_NAME_LENGTH = 64;

/** A request that the chain would take. */
export type DeviceRequest = { publicKey: Uint8Array; consent: Uint8Array };

/** The request of an opened link, until its dialog closes. */
export const linkedRequest = createStore<string | undefined>(undefined);

/** Checks a request, or a link to one, for what the chain would refuse later. Returns a sentence if it is unfit. */
export function checkRequest(text: string, devices: DeviceRecord[]): DeviceRequest | string {
  const request = parseDeviceRequest(readFragment(text));
  if (!request) return "This is not a whole request. A request is “device:” and 128 more characters.";
  if (!isSignedBy(request.publicKey, encodeConsent(device.genesis.chainId, requireSession().did), request.consent)) {
    return "This request is for another account, or it has a typing error.";
  }
  if (devices.some(({ key }) => key === didKey(request.publicKey))) return "This device is already approved.";
  if (devices.length >= MAX_DEVICES) return `An account has at most ${MAX_DEVICES} devices. Revoke one first.`;
  return request;
}

/** Puts the new device into the outbox. */
export async function approveDevice({ publicKey, consent }: DeviceRequest, typedName: string): Promise<void> {
  const name = cleanName(typedName);
  if (!name || [...name].length > MAX_NAME_LENGTH) {
    throw new Error(`A device name has 1 to ${MAX_NAME_LENGTH} characters.`);
  }
  const entry = { key: didKey(publicKey), name: "device", purpose: MESSAGES_PURPOSE, permissions: APP_PERMISSIONS };
  await Promise.all([expectDevice(entry.key), nameDevice(entry.key, name)]);
  await enqueue(`Approve the device ${name}`, { case: "addDevice", value: { device: entry, consent } });
}

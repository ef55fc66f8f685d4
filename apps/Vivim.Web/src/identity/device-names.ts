// What the user calls their devices. The chain has only neutral names, and the operator keeps these as preferences.
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { social } from "../node/clients.ts";
import { neutralizeBidi } from "../text/plain.ts";

/** Sets a device's name, or removes it if that is empty. A device works without its name, so a failure prevents nothing. */
export async function nameDevice(key: string, name: string): Promise<void> {
  await social.setPreference({ kind: PreferenceKind.DEVICE_NAME, name: key, value: name }).catch(console.warn);
}

/** Gives proven devices their names. A browser that may not read those keeps the neutral ones. */
export async function withNames<T extends { key: string; name: string }>(devices: T[]): Promise<T[]> {
  if (devices.length === 0) return devices;
  const { preferences } = await social.listPreferences({}).catch(() => ({ preferences: [] }));
  const names = new Map(
    preferences.filter(({ kind }) => kind === PreferenceKind.DEVICE_NAME).map(({ name, value }) => [name, value]),
  );
  return devices.map((device) => ({ ...device, name: neutralizeBidi(names.get(device.key) ?? device.name) }));
}

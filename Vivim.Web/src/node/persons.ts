// What the chain proves about a person.
import { listen } from "../device/tabs.ts";
import { Invalid } from "../protocol/encoding.ts";
import { parseDevices, parseProfile, parseSigningKey, stateKey } from "../protocol/records.ts";
import { prove } from "./facts.ts";
import { FileMissing, readDocument } from "./files.ts";

export type Profile = { name: string; about: string };

const NO_PROFILE: Profile = { name: "", about: "" };
const MAX_PROFILES = 1_000;

const profiles = new Map<string, Promise<Profile>>();

// The person may have changed the own profile.
listen("sent", () => profiles.clear());

/** A person without a readable profile has an empty one. */
export function profileOf(did: string): Promise<Profile> {
  if (profiles.size >= MAX_PROFILES) profiles.clear();
  if (!profiles.has(did)) profiles.set(did, readProfile(did));
  return profiles.get(did)!;
}

async function readProfile(did: string): Promise<Profile> {
  try {
    const { value } = await prove(stateKey.profile(did));
    if (!value) return NO_PROFILE;
    const [name = "", ...about] = (await readDocument(did, parseProfile(value))).text.split("\n");
    return { name, about: about.join("\n") };
  } catch (error) {
    profiles.delete(did);
    if (error instanceof FileMissing || error instanceof Invalid) return NO_PROFILE;
    throw error;
  }
}

/** The signing key is undefined if the DID is not registered. */
export async function keysOf(did: string) {
  const [identity, devices] = await Promise.all([prove(stateKey.identity(did)), prove(stateKey.devices(did))]);
  return { signingKey: identity.value ? parseSigningKey(identity.value) : undefined, devices: parseDevices(devices.value) };
}

// This browser as a device: the genesis that it has pinned, and the key that it holds.
import { type Genesis, parseGenesis } from "../protocol/genesis.ts";
import { newKey } from "../protocol/signing.ts";
import { database, DURABLY, type Entry, type Session } from "./database.ts";
import { publish } from "./tabs.ts";

/** Set before the first view. A new session reloads every tab. */
export let device: { genesis: Genesis; session: Session | undefined };

/** The session, in code that runs only with one. */
export const me = (): Session => device.session!;

export const canKeepKeys = (): Promise<boolean> => newKey().then(() => "locks" in navigator, () => false);

/** The first visit pins the node's genesis. From then on, every proof must lead back to that genesis. */
export async function loadDevice(fetchGenesis: () => Promise<string>) {
  const db = await database();
  const [pinned, session] = await Promise.all([db.get("genesis", "only"), db.get("session", "only")]);
  const json = pinned ?? (await fetchGenesis());
  device = { genesis: parseGenesis(json), session };
  if (!pinned) await db.put("genesis", json, "only");
  return device;
}

/** Stores a new key, with the registration that it is to send. Fails if another tab has begun a session meanwhile. */
export async function beginSession(session: Session, registration?: Entry): Promise<void> {
  const writing = (await database()).transaction(["session", "outbox"], "readwrite", DURABLY);
  const added = writing.objectStore("session").add(session, "only");
  await Promise.all([added, registration && writing.objectStore("outbox").add(registration), writing.done]);
}

export async function noteAdmission(): Promise<void> {
  me().isAdmitted = true;
  await (await database()).put("session", me(), "only");
}

/** Deletes the key, the pinned genesis and all else. */
export async function eraseDevice(): Promise<void> {
  const db = await database();
  const erasing = db.transaction(db.objectStoreNames, "readwrite", DURABLY);
  await Promise.all([...[...db.objectStoreNames].map((name) => erasing.objectStore(name).clear()), erasing.done]);
  publish("device", null);
}

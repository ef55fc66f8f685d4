// This browser as a device: the genesis that it has pinned, and the key that it holds.
import type { Endpoint } from "@vivim/client/internal/node/endpoint.ts";
import { Prover } from "@vivim/client/internal/node/prover.ts";
import { type Genesis, parseGenesis } from "@vivim/client/internal/protocol/genesis.ts";
import type { Checkpoint } from "@vivim/client/internal/protocol/mining.ts";
import { newKey } from "@vivim/client/internal/protocol/signing.ts";
import { getMessagesName } from "@vivim/client/internal/storage/names.ts";
import { DURABLE } from "@vivim/client/internal/storage/storage.ts";
import { repairWebCrypto } from "@vivim/client/internal/storage/webcrypto.ts";
import type { Entry } from "@vivim/client/internal/transactions/entry.ts";
import { deleteDB } from "idb";
import { type Joining, openDatabase, type Session, storage } from "./database.ts";
import { findTrace, leaveTrace } from "./eviction.ts";
import { guardPageCache } from "./page-cache.ts";
import { watchPersistence } from "./persistence.ts";
import { createStore } from "./store.ts";
import { publish } from "./tabs.ts";

/** Set by `loadDevice` before the first view. Signing in or out reloads every tab. */
export let device: { genesis: Genesis; prover: Prover; session: Session | undefined };

/** On a mined chain, a block that this browser has verified as final, and that the node's branch lacks. */
export const lostCheckpoint = createStore<Checkpoint | undefined>(undefined);

/** The DID of the signed-in user. Undefined for a visitor, and until the session is confirmed. */
export function getViewer(): string | undefined {
  return device.session?.isConfirmed ? device.session.did : undefined;
}

/** Returns the session, confirmed or not, in code that runs only with one. */
export function requireSession(): Session {
  if (!device.session) throw new Error("Sign in first.");
  return device.session;
}

/** Whether the browser offers Ed25519 and Web Locks. Neither exists outside a secure context. */
export async function canKeepKeys(): Promise<boolean> {
  try {
    await newKey();
    return "locks" in navigator;
  } catch {
    return false;
  }
}

/** The first visit pins the node's genesis. From then on, every proof must lead back to that genesis. */
export async function loadDevice(endpoint: Endpoint, fetchGenesis: () => Promise<string>): Promise<void> {
  const [database] = await Promise.all([openDatabase(), repairWebCrypto()]);
  const pinned = await database.get("genesis", "current");
  const json = pinned ?? (await fetchGenesis());
  const session = (await database.get("session", "current")) as Session | undefined;
  const genesis = parseGenesis(json);
  device = { genesis, prover: new Prover(endpoint, genesis, { storage, onDiverged: lostCheckpoint.set }), session };
  if (!pinned) await database.put("genesis", json, "current");
  if (!session?.isConfirmed) return;
  guardPageCache();
  leaveTrace(session.did);
  watchPersistence();
}

/** Returns the account that the user has begun to create, if any. */
export async function readJoining(): Promise<Joining | undefined> {
  return (await (await openDatabase()).get("session", "joining")) as Joining | undefined;
}

/** Deletes an account that was never registered, with its code. */
export async function eraseJoining(): Promise<void> {
  const joining = await readJoining();
  if (!joining) return;
  await (await openDatabase()).delete("session", "joining");
  await deleteDB(getMessagesName(joining.key.publicKey));
}

/** Deletes the drafts that have outlasted an evicted key. */
export function eraseLeftovers(): void {
  for (const item of Object.keys(localStorage)) if (item.startsWith("draft")) localStorage.removeItem(item);
}

/**
 * Stores a new key. With the entries of its registration, it also deletes the account that was being joined, and so its
 * recovery code. Fails if another tab has begun a session.
 */
export async function beginSession(session: Session, registration: Entry[] = []): Promise<void> {
  const transaction = (await openDatabase()).transaction(["session", "outbox"], "readwrite", DURABLE);
  const writes = [
    registration.length > 0 && transaction.objectStore("session").delete("joining"),
    transaction.objectStore("session").add(session, "current"),
    ...registration.map((entry) => transaction.objectStore("outbox").add(entry)),
  ];
  // Otherwise the commit waits for the writes' answers, and a tab that closes before them leaves the code behind.
  transaction.commit();
  await Promise.all([...writes, transaction.done]);
  device.session = session;
  publish("sessionBegun", null);
  publish("outboxChanged", null);
}

/** Records that the chain knows the key, and reloads every tab as signed in. */
export async function confirmSession(): Promise<void> {
  const database = await openDatabase();
  const session = requireSession();
  await eraseJoining();
  // One person's drafts must not open in another's account.
  if (findTrace()?.did !== session.did) eraseLeftovers();
  await database.put("session", { ...session, isConfirmed: true }, "current");
  publish("deviceChanged", null);
}

/** Deletes the recovery code, of which the user now has a copy, and reloads every tab so that none holds it. */
export async function eraseUncheckedCode(): Promise<void> {
  const { store, done } = (await openDatabase()).transaction("session", "readwrite");
  // Another tab may just have replaced the key.
  const session = (await store.get("current")) as Session | undefined;
  await Promise.all([session && store.put({ ...session, uncheckedCode: undefined }, "current"), done]);
  publish("deviceChanged", null);
}

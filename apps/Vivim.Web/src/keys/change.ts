// A signed-in browser replaces the account's keys, and goes on with a new signing key and all its data.
// That key is stored before anything is sent, so that the change can be finished after a reload.
import {
  type Listeners,
  proveKeyHistory,
  replaceKeys,
  type Replacement,
  requirePrevious,
} from "@vivim/client/internal/keys/history.ts";
import { requireCode } from "@vivim/client/internal/keys/registration.ts";
import { inheritMessages } from "@vivim/client/internal/messages/inheritance.ts";
import { borrowOpener } from "@vivim/client/internal/messages/openers.ts";
import { LOCK } from "@vivim/client/internal/messages/store.ts";
import { didKey, identifierOf } from "@vivim/client/internal/protocol/did.ts";
import { equal } from "@vivim/client/internal/protocol/encoding.ts";
import { getLatest, isOpen, type KeyHistory, replacesCode } from "@vivim/client/internal/protocol/key-history.ts";
import {
  formatCode,
  PREFIX_BYTES,
  rotationKey,
  rotationSeed,
  SECRET_BYTES,
} from "@vivim/client/internal/protocol/recovery.ts";
import { getMessagesName } from "@vivim/client/internal/storage/names.ts";
import { DURABLE } from "@vivim/client/internal/storage/storage.ts";
import { deleteDB } from "idb";
import { getReplicaName, type KeyChange, openDatabase, storage } from "../device/database.ts";
import { device, requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { generateKey } from "../identity/account.ts";
import { getMessageDevice } from "../messages/device.ts";
import { getDestination } from "../outbox/destination.ts";
import { inheritReplica, inTurn } from "../sync/replica.ts";
import { beginWatch, type Snapshot } from "./alarms.ts";
import { proveSnapshot } from "./watch.ts";

/** Who signs an operation, and what it follows. `secret` is that of a recovery code. */
type Authority = Pick<Replacement, "signer" | "previous"> & { secret?: Uint8Array };

/** A change with a new recovery code. */
export type CodeChange = Required<KeyChange>;

/** Returns the change that the user has begun, if any. */
export async function readChange(): Promise<KeyChange | undefined> {
  return (await (await openDatabase()).get("session", "key-change")) as KeyChange | undefined;
}

/** Checks the present code, and makes the new one, once for all tabs. Without a code, the signing key has to do. */
export async function prepareNewCode(presentCode: string | undefined): Promise<CodeChange> {
  await authorize(presentCode, false);
  return updateChange(async (stored) => {
    const change = stored ?? { key: await generateKey(), isSent: false };
    return { ...change, newCode: change.newCode ?? (await generateCode()) };
  });
}

/** Puts the new code in force, and reloads every tab. */
export async function sendNewCode(
  change: CodeChange,
  presentCode: string | undefined,
  listeners: Listeners,
): Promise<void> {
  await finishOr(change, async () => {
    const authority = await authorize(presentCode, false);
    await updateChange(async (stored) => {
      if (stored?.newCode?.text !== change.newCode.text) throw new Error("Another tab has discarded this code.");
      return { ...change, isSent: true };
    });
    await send(change, authority, change.newCode.key, listeners);
  });
}

/** Undoes all that weaker keys have done lately, removes all devices, and reloads every tab. The code stays valid. */
export async function takeAccountBack(code: string, listeners: Listeners): Promise<void> {
  // A thief who has copied this browser's storage also has the key of an unsent change.
  await discardChange();
  const change = await updateChange(async (stored) => stored ?? { key: await generateKey(), isSent: false });
  await finishOr(change, async () => {
    const authority = await authorize(code, true);
    await updateChange(async () => ({ ...change, isSent: true }));
    await send(change, authority, didKey(authority.signer.publicKey), listeners);
  });
}

/** Deletes the change, unless a node may have its operation. */
export async function discardChange(): Promise<void> {
  await navigator.locks.request("key-change", async () => {
    const change = await readChange();
    if (!change || change.isSent) return;
    await (await openDatabase()).delete("session", "key-change");
    await deleteDB(getMessagesName(change.key.publicKey));
  });
}

/** Goes on with the stored change's key if the chain has taken it, which reloads every tab. */
export async function finishChange(snapshot: Snapshot): Promise<void> {
  await navigator.locks.request("key-change", async () => {
    const change = await readChange();
    const signingKey = change && didKey(change.key.publicKey);
    const operation = snapshot.history.operations.find((one) => one.signingKey === signingKey);
    if (!change || !operation) return;
    const session = requireSession();
    const outcome = operation.rotationKeys[0] === change.newCode?.key ? "new-code" : "new-key";
    const watch = { ...beginWatch(snapshot, operation.signingKey), outcome } as const;
    // No tab may write to the former stores once they are copied.
    await navigator.locks.request(LOCK, () =>
      inTurn(async () => {
        await Promise.all([
          inheritMessages(getMessageDevice(), change.key.publicKey),
          inheritReplica(change.key.publicKey),
        ]);
        const { store, done } = (await openDatabase()).transaction("session", "readwrite", DURABLE);
        await Promise.all([
          // An unchecked code has just been typed, or replaced.
          store.put({ ...session, key: change.key, uncheckedCode: undefined }, "current"),
          store.put(watch, "watch"),
          store.delete("key-change"),
          done,
        ]);
        await Promise.all([getMessagesName, getReplicaName].map((getName) => deleteDB(getName(session.key.publicKey))));
      }),
    );
    publish("deviceChanged", null);
  });
}

/** An earlier attempt may have arrived, also while this one was under way. Then this one fails, and that is no failure. */
async function finishOr({ key }: KeyChange, attempt: () => Promise<void>): Promise<void> {
  const isInForce = ({ history }: Snapshot) => getLatest(history).signingKey === didKey(key.publicKey);
  let snapshot = await proveSnapshot();
  if (!isInForce(snapshot)) {
    const failure = await attempt().catch((error: unknown) => error);
    snapshot = await proveSnapshot();
    if (!isInForce(snapshot)) throw failure ?? new Error("The node does not show your new key yet. Try again.");
  }
  await finishChange(snapshot);
}

async function send({ key }: KeyChange, authority: Authority, codeKey: string, listeners: Listeners): Promise<void> {
  const { secret, signer, previous } = authority;
  // The code opens the parts of the archive whose keys this browser has missed.
  if (secret) await borrowOpener(storage, key.publicKey, rotationSeed(secret));
  await replaceKeys(getDestination(), { did: requireSession().did, previous, signer, key, codeKey }, listeners);
}

async function authorize(code: string | undefined, wantsUndo: boolean): Promise<Authority> {
  const { did } = requireSession();
  if (code === undefined) return authorizeBySigningKey(await proveKeyHistory(device.prover, did));
  const { secret, prefix } = requireCode(code);
  if (!equal(prefix, identifierOf(did).subarray(0, PREFIX_BYTES))) throw new Error("This is another account's code.");
  const signer = await rotationKey(secret);
  return { secret, signer, previous: requirePrevious(await proveKeyHistory(device.prover, did), signer, wantsUndo) };
}

function authorizeBySigningKey(history: KeyHistory): Authority {
  const signer = requireSession().key;
  const previous = getLatest(history);
  if (!previous.rotationKeys.includes(didKey(signer.publicKey))) {
    throw new Error("This browser's key may not replace your keys, so it needs your present code.");
  }
  // Building on a thief's operation would leave the thief the stronger key.
  if (history.operations.some((operation) => isOpen(history, operation) && replacesCode(history, operation))) {
    throw new Error("Your code was replaced in the last 72 hours. Until they are over, another change needs a code.");
  }
  return { signer, previous };
}

function updateChange<T extends KeyChange>(update: (stored: KeyChange | undefined) => Promise<T>): Promise<T> {
  return navigator.locks.request("key-change", async () => {
    const change = await update(await readChange());
    const { store, done } = (await openDatabase()).transaction("session", "readwrite", DURABLE);
    await Promise.all([store.put(change, "key-change"), done]);
    return change;
  });
}

async function generateCode(): Promise<CodeChange["newCode"]> {
  const secret = crypto.getRandomValues(new Uint8Array(SECRET_BYTES));
  const { publicKey } = await rotationKey(secret);
  return { text: formatCode(secret, identifierOf(requireSession().did)), key: didKey(publicKey) };
}

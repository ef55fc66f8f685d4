// Proves that a key which the state no longer has was once a person's, since logs outlive keys.
import { device } from "../../device/device.ts";
import type { KeyOperationEntry } from "../../gen/vivim/v1/identity_pb.js";
import { TransactionBodySchema } from "../../gen/vivim/v1/transaction_pb.js";
import { chain } from "../../node/clients.ts";
import { parseCursor } from "../../node/cursor.ts";
import { getOldestCursor } from "../../node/errors.ts";
import { awaitProvable, proveCertified, verify } from "../../node/facts.ts";
import { identities } from "../../node/identities.ts";
import { findTransaction } from "../../protocol/block.ts";
import { equal, frame, fromHex, sha256 } from "../../protocol/encoding.ts";
import { getOperationKey, parseOperation } from "../../protocol/key-history.ts";
import { parse } from "../bytes.ts";
import { AGENT_MESSAGES_PURPOSE, usesMessages } from "./records.ts";

/** Bounds the listing of a node that never ends it. */
const MAX_OPERATIONS = 10_000;

/** Returns undefined if the node shows no such proof. */
export async function proveFormerKey(person: string, key: string): Promise<{ isAgent: boolean } | undefined> {
  if (await wasSigningKey(person, key)) return { isAgent: false };
  try {
    return await proveDevice(person, key, "");
  } catch (error) {
    const oldest = getOldestCursor(error);
    if (!oldest) throw error;
    return (await proveDevice(person, key, oldest)) ?? proveByPeers(person, key);
  }
}

/** Lists a person's key operations, oldest first. They are the node's word. */
export async function* listKeyOperations(person: string): AsyncGenerator<KeyOperationEntry> {
  for (let from = 0; from < MAX_OPERATIONS;) {
    const { operations, hasMore } = await identities.listKeyOperations({ did: person, from });
    yield* operations;
    if (!hasMore || operations.length === 0) return;
    from += operations.length;
  }
}

async function wasSigningKey(person: string, key: string): Promise<boolean> {
  for await (const { signingKey, number } of listKeyOperations(person)) {
    if (signingKey !== key) continue;
    const { value } = await proveCertified(getOperationKey(person, number));
    return value !== null && parseOperation(value).signingKey === key;
  }
  return false;
}

/** The id is the hash of the body, so the proven receipt vouches for the body too. */
async function proveDevice(person: string, key: string, from: string): Promise<{ isAgent: boolean } | undefined> {
  for await (const { item } of chain.subscribeEvents({ from, types: ["DEVICE_ADDED"], subjects: [key] })) {
    if (item.case !== "event" || item.value.actor !== person) continue;
    const id = item.value.transactionId;
    const { height } = parseCursor(item.value.cursor);
    const { block } = await chain.getBlock({ height, omitLegacyReceipts: true });
    const standing = findAdded(findTransaction(block, device.genesis.chainId, fromHex(id)).body, person, key);
    if (!standing) continue;
    await awaitProvable(height);
    const { proof } = await chain.getTransaction({ id, wait: true, prove: true });
    if (await provesSuccess(proof, fromHex(id))) return standing;
  }
  return undefined;
}

/** A node that lacks the block gets the transaction and the proof of its receipt from a peer. */
async function proveByPeers(person: string, key: string): Promise<{ isAgent: boolean } | undefined> {
  const { transaction, proof } = await identities.getDeviceProof({ did: person, key });
  if (!transaction) return undefined;
  const id = sha256(frame("vivim/transaction/v1", device.genesis.chainId, transaction.body));
  return (await provesSuccess(proof, id)) ? findAdded(transaction.body, person, key) : undefined;
}

/** Returns undefined unless the transaction adds this key as the person's device for messages. */
function findAdded(body: Uint8Array, person: string, key: string): { isAgent: boolean } | undefined {
  const { sender, action } = parse(TransactionBodySchema, body);
  const added = action.case === "addDevice" ? action.value.device : undefined;
  if (sender !== person || added?.key !== key || !usesMessages(added, 0n)) return undefined;
  return { isAgent: added.purpose === AGENT_MESSAGES_PURPOSE };
}

async function provesSuccess(proof: Uint8Array, id: Uint8Array): Promise<boolean> {
  const { receipts } = await verify(proof);
  return receipts.some(({ transactionId, code }) => equal(transactionId, id) && code === 0);
}

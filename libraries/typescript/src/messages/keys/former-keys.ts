// Proves that a person has had a key, which the state does not tell.
import type { KeyOperationEntry } from "../../gen/vivim/v1/identity_pb.js";
import { TransactionBodySchema } from "../../gen/vivim/v1/transaction_pb.js";
import { parseCursor } from "../../node/cursor.ts";
import { getOldestCursor } from "../../node/errors.ts";
import { findTransaction } from "../../protocol/block.ts";
import { equal, frame, fromHex, sha256 } from "../../protocol/encoding.ts";
import { getOperationKey, parseOperation } from "../../protocol/key-history.ts";
import { parse } from "../bytes.ts";
import type { MessageDevice } from "../device.ts";
import { AGENT_MESSAGES_PURPOSE, usesMessages } from "./records.ts";

/** Bounds the listing of a node that never ends it. */
const MAX_OPERATIONS = 10_000;

/** Proves that a key was once a person's, since logs outlive keys. Undefined if the node shows no such proof. */
export async function proveFormerKey(
  device: MessageDevice,
  person: string,
  key: string,
): Promise<{ isAgent: boolean } | undefined> {
  if (await wasSigningKey(device, person, key)) return { isAgent: false };
  try {
    return await proveDevice(device, person, key, "");
  } catch (error) {
    const oldest = getOldestCursor(error);
    if (!oldest) throw error;
    return (await proveDevice(device, person, key, oldest)) ?? proveByPeers(device, person, key);
  }
}

/** Lists a person's key operations, oldest first. They are the node's word. */
export async function* listKeyOperations(device: MessageDevice, person: string): AsyncGenerator<KeyOperationEntry> {
  for (let from = 0; from < MAX_OPERATIONS;) {
    const { operations, hasMore } = await device.identities.listKeyOperations({ did: person, from });
    yield* operations;
    if (!hasMore || operations.length === 0) return;
    from += operations.length;
  }
}

async function wasSigningKey(device: MessageDevice, person: string, key: string): Promise<boolean> {
  for await (const { signingKey, number } of listKeyOperations(device, person)) {
    if (signingKey !== key) continue;
    const { value } = await device.prover.proveCertified(getOperationKey(person, number));
    return value !== null && parseOperation(value).signingKey === key;
  }
  return false;
}

/** The id is the hash of the body, so the proven receipt vouches for the body too. */
async function proveDevice(
  device: MessageDevice,
  person: string,
  key: string,
  from: string,
): Promise<{ isAgent: boolean } | undefined> {
  for await (const { item } of device.endpoint.chain.subscribeEvents({
    from,
    types: ["DEVICE_ADDED"],
    subjects: [key],
  })) {
    if (item.case !== "event" || item.value.actor !== person) continue;
    const id = item.value.transactionId;
    const { height } = parseCursor(item.value.cursor);
    const { block } = await device.endpoint.chain.getBlock({ height });
    const standing = findAdded(findTransaction(block, device.chainId, fromHex(id)).body, person, key);
    if (!standing) continue;
    await device.prover.awaitProvable(height);
    const { proof } = await device.endpoint.chain.getTransaction({ id, wait: true, prove: true });
    if (await provesSuccess(device, proof, fromHex(id))) return standing;
  }
  return undefined;
}

/** A node that lacks the block gets the transaction and the proof of its receipt from a peer. */
async function proveByPeers(
  device: MessageDevice,
  person: string,
  key: string,
): Promise<{ isAgent: boolean } | undefined> {
  const { transaction, proof } = await device.identities.getDeviceProof({ did: person, key });
  if (!transaction) return undefined;
  const id = sha256(frame("vivim/transaction/v1", device.chainId, transaction.body));
  return (await provesSuccess(device, proof, id)) ? findAdded(transaction.body, person, key) : undefined;
}

/** Returns undefined unless the transaction adds this key as the person's device for messages. */
function findAdded(body: Uint8Array, person: string, key: string): { isAgent: boolean } | undefined {
  const { sender, action } = parse(TransactionBodySchema, body);
  const added = action.case === "addDevice" ? action.value.device : undefined;
  if (sender !== person || added?.key !== key || !usesMessages(added)) return undefined;
  return { isAgent: added.purpose === AGENT_MESSAGES_PURPOSE };
}

async function provesSuccess(device: MessageDevice, proof: Uint8Array, id: Uint8Array): Promise<boolean> {
  const { receipts } = await device.prover.verify(proof);
  return receipts.some(({ transactionId, code }) => equal(transactionId, id) && code === 0);
}

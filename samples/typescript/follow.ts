// Registers people, sends follows, and saves a proof: docs/spec/api.md#sending-a-transaction.
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { create, toBinary } from "@bufbuild/protobuf";
import type { Client } from "./client.ts";
import { didKey, didOf } from "./gen/protocol/did.ts";
import { ensure } from "./gen/protocol/encoding.ts";
import { parseGenesis } from "./gen/protocol/genesis.ts";
import { HeaderChain } from "./gen/protocol/header-chain.ts";
import { type Key, newKey, type Signed, signTransaction } from "./gen/protocol/signing.ts";
import { Chain, TransactionState } from "./gen/vivim/v1/chain_pb.js";
import { Graph } from "./gen/vivim/v1/graph_pb.js";
import { Mining } from "./gen/vivim/v1/mining_pb.js";
import { FollowSchema, RegisterIdentitySchema, type TransactionBody, TransactionBodySchema } from "./gen/vivim/v1/transaction_pb.js";

const LIFETIME = 1_000n;

export async function follow(client: Client, count: number, folder: string, pauseMs: number): Promise<void> {
  const follower = await register(client);
  const followees = [];
  for (let i = 0; i < count; i++) followees.push(await register(client));
  let minHeight = 0n;
  for (const { registration } of [follower, ...followees]) minHeight = max(minHeight, await committed(client, registration));

  // The nonces put the follows in order, so none of them waits for a receipt.
  let { nextFreeNonce } = await client.call(Chain.method.getNonce, { did: follower.did, minHeight });
  const follows: Signed[] = [];
  for (const { did } of followees) {
    if (follows.length > 0) await sleep(pauseMs);
    const value = create(FollowSchema, { followee: did });
    const signed = await submit(client, follower.key, follower.did, nextFreeNonce++, { case: "follow", value });
    console.log(`acknowledged ${signed.id}`);
    follows.push(signed);
  }
  for (const signed of follows) {
    minHeight = await committed(client, signed);
    console.log(`committed ${signed.id} ${minHeight}`);
  }

  const edge = { follower: follower.did, followee: followees.at(-1)!.did };
  const { proof } = await client.call(Graph.method.getEdge, { ...edge, prove: true, minHeight });
  const { genesis } = await client.call(Chain.method.getGenesis, {});
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, "genesis.json"), genesis);
  await writeFile(join(folder, "follow.proof"), await exportProof(client, genesis, proof));
  console.log(`proof ${edge.follower} ${edge.followee}`);
}

/** A mined chain's proof lacks the headers before it, which an offline verifier needs: docs/spec/work.md#proofs. */
async function exportProof(client: Client, genesisFile: Uint8Array, proof: Uint8Array): Promise<Uint8Array> {
  const genesis = parseGenesis(new TextDecoder().decode(genesisFile));
  if (!genesis.work) return proof;
  const headers = new HeaderChain(genesis, async (request) => (await client.call(Mining.method.listHeaders, request)).headers);
  const whole = await headers.export(proof);
  if (whole) return whole;
  const { height } = (await headers.verify(proof)).basis;
  console.error(`the headers do not fit a proof file, so verify needs a --checkpoint: vivim chain checkpoint --height ${height} -o FILE`);
  return proof;
}

/** A real client would store both keys, and keep the rotation key in a safer place. A new did:key begins at nonce 0. */
async function register(client: Client) {
  const key = await newKey();
  const rotationKey = await newKey();
  const value = create(RegisterIdentitySchema, { signingKey: didKey(key.publicKey), rotationKeys: [didKey(rotationKey.publicKey)] });
  const did = didOf(toBinary(RegisterIdentitySchema, value));
  return { key, did, registration: await submit(client, key, value.signingKey, 0n, { case: "registerIdentity", value }) };
}

/** Signs once, and returns when the node has made the transaction durable. */
async function submit(client: Client, key: Key, sender: string, nonce: bigint, action: TransactionBody["action"]): Promise<Signed> {
  const { chainId, height, slot } = await client.call(Chain.method.getStatus, {});
  // On a busy chain, heights pass much faster than slots.
  const expiry = { expiryHeight: height + LIFETIME, expirySlot: slot ? slot + LIFETIME : 0n };
  const body = create(TransactionBodySchema, { chainId, sender, nonce, ...expiry, action });
  const signed = await signTransaction(key, chainId, toBinary(TransactionBodySchema, body));
  await client.call(Chain.method.submit, { transaction: signed.transaction });
  return signed;
}

/** Returns the height of an acknowledged transaction. Throws if its action failed, or if the node has lost it. */
async function committed(client: Client, { id, transaction }: Signed): Promise<bigint> {
  for (;;) {
    const { state, receipt } = await client.call(Chain.method.getTransaction, { id, wait: true });
    if (receipt) {
      ensure(receipt.code === "OK", `transaction ${id} failed with ${receipt.code}`);
      return receipt.height;
    }
    if (state === TransactionState.DROPPED) await client.call(Chain.method.submit, { transaction });
    else ensure(state === TransactionState.PENDING, `transaction ${id} was acknowledged, but is ${TransactionState[state]}`);
  }
}

const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);

// What a device keeps for a chain that goes back, and what it no longer believes then: docs/spec/healing.md#the-chain.
import { deepEqual, equal, ok } from "node:assert/strict";
import { test } from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { ed25519 } from "@noble/curves/ed25519.js";
import { TransactionBodySchema } from "../src/gen/vivim/v1/transaction_pb.js";
import { keep, listJournal } from "../src/journal/journal.ts";
import { chooseSpare } from "../src/journal/spares.ts";
import { ChainKeys } from "../src/messages/keys/chain-keys.ts";
import { Staging } from "../src/messages/store.ts";
import { didKey } from "../src/protocol/did.ts";
import { concat, equal as isEqual, frame, fromHex, u8, u32, u64 } from "../src/protocol/encoding.ts";
import { getOperationKey } from "../src/protocol/key-history.ts";
import { stateKey } from "../src/protocol/records.ts";
import { type Key, newKey, signTransaction } from "../src/protocol/signing.ts";
import { type Action, decodeBody } from "../src/transactions/entry.ts";
import { device } from "./support/device.ts";
import { createPerson } from "./support/messages.ts";

const HEIGHT = 2_000_000n;

const { chainId, key, storage } = device;

async function succeed(sender: string, action: Action, document?: Uint8Array<ArrayBuffer>) {
  const body = create(TransactionBodySchema, { chainId, sender, action, nonce: 3n, expiryHeight: HEIGHT + 1_000n });
  const signed = { ...(await signTransaction(key, chainId, toBinary(TransactionBodySchema, body))), document };
  await keep(storage, signed, key);
  return signed;
}

test("a key operation can be sent from ten days back to a month ahead without its signer", async () => {
  const identity = createPerson();
  const original = await succeed(didKey(key.publicKey), { case: "keyOperation", value: { identity } });
  const { transaction, spares } = (await listJournal(storage, identity))[0]!;

  deepEqual(chooseSpare(transaction, spares, HEIGHT - 10n), original.transaction);
  for (let height = HEIGHT - 864_000n; height < HEIGHT + 2_592_000n; height += 345_678n) {
    const spare = chooseSpare(transaction, spares, height);
    const { expiryHeight, nonce } = decodeBody(spare);
    ok(expiryHeight > height && expiryHeight <= height + 10_001n);
    equal(nonce, 3n);
    ok(ed25519.verify(spare.signature, frame("vivim/transaction/v1", chainId, spare.body), key.publicKey));
  }
});

test("a deletion erases the text, and an approval ends a removal", async () => {
  const person = createPerson();
  const phone = didKey((await newKey()).publicKey);
  const { id } = await succeed(person, { case: "post", value: {} }, new Uint8Array(9));
  await succeed(person, { case: "removeDevice", value: { key: phone } });
  await succeed(person, { case: "follow", value: {} });
  equal((await listJournal(storage, person)).length, 2);

  await succeed(person, { case: "deletePost", value: { post: fromHex(id) } });
  await succeed(person, { case: "addDevice", value: { device: { key: phone } } });

  const kept = (await listJournal(storage, person)).map(({ subject, document }) => ({ subject, document }));
  deepEqual(kept, [{ subject: id, document: undefined }]);
});

test("a revocation outlasts a restore, until a later operation adds the key", async ({ mock }) => {
  const person = createPerson();
  const [stolen, fresh] = await Promise.all([newKey(), newKey()]);

  /** Reads the person on a branch whose operations have set these keys at these times, and returns the keys that count. */
  async function look(height: bigint, timeMs: bigint, ...operations: [Key, bigint][]): Promise<string[]> {
    const listKeys = ({ publicKey }: Key) => concat(u8(1), publicKey);
    const [latest] = operations.at(-1)!;
    const state = operations.map(([one, madeMs], number) => [
      getOperationKey(person, number),
      concat(u32(number), u32(0), u8(0), one.publicKey, listKeys(one), u64(1n), u64(madeMs), u32(0), u32(0)),
    ]);
    state.push([stateKey.identity(person), concat(latest.publicKey, u64(1n), listKeys(latest))]);
    const prove = async (asked: Uint8Array) => {
      return { value: state.find(([name]) => isEqual(name!, asked))?.[1] ?? null, height, basis: { timeMs } };
    };
    mock.method(device.prover, "prove", prove);
    mock.method(device.prover, "proveCertified", prove);
    const identities = [{ signingKey: didKey(latest.publicKey), devices: [] }];
    mock.method(device.identities, "batchGetIdentities", async () => ({ identities, height }));
    const staging = new Staging(device);
    const keys = new ChainKeys(device, staging);
    await keys.load([person]);
    await staging.commit();
    return [...keys.get(person).keys.keys()];
  }

  deepEqual(await look(10n, 100n, [stolen, 0n]), [didKey(stolen.publicKey)]);
  deepEqual(await look(20n, 200n, [stolen, 0n], [fresh, 150n]), [didKey(fresh.publicKey)]);
  deepEqual(await look(30n, 300n, [stolen, 0n]), []);
  deepEqual(await look(40n, 400n, [stolen, 0n], [fresh, 350n]), [didKey(fresh.publicKey)]);
  deepEqual(await look(50n, 500n, [stolen, 0n], [fresh, 350n], [stolen, 450n]), [didKey(stolen.publicKey)]);
});

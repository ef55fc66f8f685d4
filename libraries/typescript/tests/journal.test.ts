// What a device keeps for a chain that goes back, and what it no longer believes then: docs/spec/healing.md#the-chain.
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { ed25519 } from "@noble/curves/ed25519.js";
import { ErrorInfoSchema } from "../src/gen/google/rpc/error_details_pb.js";
import { TransactionBodySchema } from "../src/gen/vivim/v1/transaction_pb.js";
import { keep, listJournal } from "../src/journal/journal.ts";
import { resendActions } from "../src/journal/lost-actions.ts";
import { chooseSpare } from "../src/journal/spares.ts";
import { ChainKeys } from "../src/messages/keys/chain-keys.ts";
import { Staging } from "../src/messages/store.ts";
import { upload } from "../src/node/upload.ts";
import { didKey } from "../src/protocol/did.ts";
import { concat, equal as isEqual, frame, fromHex, u8, u16, u32, u64 } from "../src/protocol/encoding.ts";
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

  deepEqual(chooseSpare(transaction, spares, { height: HEIGHT - 10n, slot: 0n }), original.transaction);
  for (let height = HEIGHT - 864_000n; height < HEIGHT + 2_592_000n; height += 345_678n) {
    const spare = chooseSpare(transaction, spares, { height, slot: 0n });
    const { expiryHeight, nonce } = decodeBody(spare);
    ok(expiryHeight > height && expiryHeight <= height + 10_001n);
    equal(nonce, 3n);
    ok(ed25519.verify(spare.signature, frame("vivim/transaction/v1", chainId, spare.body), key.publicKey));
  }
});

test("with blocks on demand, the spares go by slots", async () => {
  const identity = createPerson();
  const action = { case: "keyOperation", value: { identity } } as const;
  const expiry = { expiryHeight: 50n * HEIGHT, expirySlot: HEIGHT + 1_000n };
  const body = create(TransactionBodySchema, { chainId, sender: didKey(key.publicKey), action, ...expiry });
  const original = await signTransaction(key, chainId, toBinary(TransactionBodySchema, body));
  await keep(storage, original, key);
  const { transaction, spares } = (await listJournal(storage, identity))[0]!;

  deepEqual(chooseSpare(transaction, spares, { height: 60n * HEIGHT, slot: HEIGHT + 900n }), original.transaction);
  const slot = HEIGHT - 500_000n;
  const spare = chooseSpare(transaction, spares, { height: HEIGHT, slot });
  const { expiryHeight, expirySlot } = decodeBody(spare);
  ok(expiryHeight === 0n && expirySlot > slot && expirySlot <= slot + 10_000n);
  ok(ed25519.verify(spare.signature, frame("vivim/transaction/v1", chainId, spare.body), key.publicKey));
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

  // An old proof, from before the key's addition, does not date its revocation.
  await look(40n, 400n, [stolen, 0n], [fresh, 350n]);
  await look(60n, 600n, [stolen, 0n], [fresh, 350n], [stolen, 450n], [fresh, 550n]);
  deepEqual(await look(70n, 700n, [stolen, 0n], [fresh, 350n], [stolen, 450n]), []);
});

/** Stands in for a node that knows no transaction. The person's signing key is the device's own. */
function mockNode(mock: TestContext["mock"], did: string, readState: (asked: Uint8Array) => Uint8Array | undefined) {
  const { prover, content } = device;
  const identity = concat(key.publicKey, u64(1n), u8(1), key.publicKey);
  mock.method(prover, "prove", async (asked: Uint8Array) => {
    const value = isEqual(asked, stateKey.identity(did)) ? identity : readState(asked);
    return { value: value ?? null, height: HEIGHT, basis: { timeMs: 1n } };
  });
  mock.method(prover.endpoint.chain, "getTransaction", async () => ({}));
  const submit = mock.method(prover.endpoint.chain, "submit", () => Promise.reject(new Error("submitted")));
  const send = mock.fn(async () => {});
  const resender = { prover, content, storage, did, key, send, onWarning() {} };
  return {
    submit,
    send,
    resend: async () => resendActions(resender, await listJournal(storage, did), { height: HEIGHT, slot: 0n }),
  };
}

test("an account's deletion is signed again only with a nonce that the first one has made stale", async ({ mock }) => {
  const person = createPerson();
  await succeed(person, { case: "deleteAccount", value: {} });
  let nonces: bigint[] = [];
  const { submit, resend } = mockNode(mock, person, (asked) =>
    isEqual(asked, stateKey.account(person)) ? concat(u64(nonces.shift()!), new Uint8Array(20)) : undefined,
  );

  // The node shows an old proof first, and then the present one.
  nonces = [3n, 4n];
  await rejects(resend(), /has acted since/);
  nonces = [3n, 3n];
  await rejects(resend(), /submitted/);
  nonces = [4n];
  await resend();

  equal(submit.mock.callCount(), 1);
  deepEqual(await listJournal(storage, person), []);
});

test("a removal is repeated unless a later approval is proven", async ({ mock }) => {
  const person = createPerson();
  const { publicKey } = await newKey();
  const phone = didKey(publicKey);
  const approval = await succeed(person, { case: "addDevice", value: { device: { key: phone } } });
  await succeed(person, { case: "removeDevice", value: { key: phone } });
  const devices = concat(u32(1), publicKey, u16(0), u16(0), u8(0), u64(0n));
  const { send, resend } = mockNode(mock, person, (asked) =>
    isEqual(asked, stateKey.devices(person)) ? devices : undefined,
  );
  mock.method(device.prover.endpoint.anonymous, "unary", async () => ({ message: approval }));
  const basis = { timeMs: 1n };
  const receipts = [{ transactionId: fromHex(approval.id), code: 0 }];
  mock.method(device.prover, "verify", async () => ({ receipts, basis }));

  await resend();
  basis.timeMs = BigInt(Date.now() + 60_000);
  await resend();

  equal(send.mock.callCount(), 1);
  deepEqual(await listJournal(storage, person), []);
});

test("an upload is completed again while a second node copies it", async ({ mock }) => {
  const { content } = device;
  const details = [{ desc: ErrorInfoSchema, value: { reason: "CONTENT_UNAVAILABLE" } }];
  const refusal = new ConnectError("copying", Code.Unavailable, undefined, details);
  mock.method(content, "createUploadSession", async () => ({ sessionId: "session", cid: "cid" }));
  const complete = mock.method(content, "completeUpload", async () => ({ cid: "cid" }));
  complete.mock.mockImplementationOnce(() => Promise.reject(refusal));

  await upload(content, new Blob(["text"]), "cid", { reason: "post" });

  equal(complete.mock.callCount(), 2);
});

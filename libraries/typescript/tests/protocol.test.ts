// Compares the protocol code with the vectors of docs/spec, and with independent vectors and implementations.
import { deepEqual, equal, ok, throws } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { importBytes } from "ipfs-unixfs-importer";
import { RegisterIdentitySchema, TransactionBodySchema } from "../src/gen/vivim/v1/transaction_pb.js";
import { signerOf } from "../src/protocol/block.ts";
import { cidOf } from "../src/protocol/cid.ts";
import { didKey, didOf, identifierOf } from "../src/protocol/did.ts";
import { EMPTY_FIELDS, parseDocument } from "../src/protocol/document.ts";
import { concat, fromHex, Invalid, sha256, toHex, u32, utf8 } from "../src/protocol/encoding.ts";
import { parseGenesis } from "../src/protocol/genesis.ts";
import { verifyProof } from "../src/protocol/proof.ts";
import {
  parseAccount,
  parseDevices,
  parseFriendship,
  parsePost,
  parseSigningKey,
  stateKey,
} from "../src/protocol/records.ts";
import { formatCode, parseCode, rotationKey } from "../src/protocol/recovery.ts";
import { isSignedBy, isSignedByAsync } from "../src/protocol/signature.ts";
import { keyFromSeed, signToken, signTransaction } from "../src/protocol/signing.ts";
import { NEEDS_VECTORS, VECTORS } from "./support/shared.ts";

const CHAIN = "vivim-test";

const spec = (name: string) => readFileSync(new URL(`../../../docs/spec/${name}`, import.meta.url), "utf8");
const golden = (name: string) => new RegExp(`^${name}\\n([0-9a-f]+)$`, "m").exec(spec("examples.md"))![1]!;
const hashOf = (name: string) => sha256(utf8(name));

const alice = await keyFromSeed(hashOf("alice"));
const bob = await keyFromSeed(hashOf("bob"));
const rotation = await keyFromSeed(hashOf("rotation 0"));
const registrationOf = (key: Uint8Array) =>
  create(RegisterIdentitySchema, { signingKey: didKey(key), rotationKeys: [didKey(rotation.publicKey)] });
const aliceDid = didOf(toBinary(RegisterIdentitySchema, registrationOf(alice.publicKey)));
const bobDid = didOf(toBinary(RegisterIdentitySchema, registrationOf(bob.publicKey)));

test("transactions have the golden bodies, ids and signatures", async () => {
  const value = registrationOf(alice.publicKey);
  const bodies = {
    registration: { sender: value.signingKey, expiryHeight: 100n, action: { case: "registerIdentity", value } },
    follow: {
      sender: aliceDid,
      nonce: 7n,
      expiryHeight: 300n,
      action: { case: "follow", value: { followee: bobDid } },
    },
  } as const;
  for (const [name, fields] of Object.entries(bodies)) {
    const bytes = toBinary(TransactionBodySchema, create(TransactionBodySchema, { chainId: CHAIN, ...fields }));
    const { id, transaction } = await signTransaction(alice, CHAIN, bytes);
    const { body, signer, signature } = transaction;
    equal(id, golden(`${name} id`));
    equal(toHex(concat(u32(body.length), body, signer, signature)), golden(`${name} envelope`));
    deepEqual(signerOf(fromHex(golden("block")), CHAIN, fromHex(id)), alice.publicKey);
    const forged = golden("block").replace(toHex(signature), toHex(signature.toReversed()));
    throws(() => signerOf(fromHex(forged), CHAIN, fromHex(id)), Invalid);
  }
});

test("a token equals the specification's example", async () => {
  ok(spec("tokens.md").includes(`\n${await signToken(alice, CHAIN, "127.0.0.1", 1_700_000_000_000, 300_000)}\n`));
});

test("a recovery code equals the example, tolerates look-alikes and detects a typing error", async () => {
  const secret = fromHex("000102030405060708090a0b0c0d0e0f");
  const code = formatCode(secret, identifierOf(aliceDid));
  ok(spec("recovery.md").includes(`${code}\n`));
  ok(spec("recovery.md").includes(toHex((await rotationKey(secret)).publicKey)));
  deepEqual(parseCode(code.toLowerCase().replaceAll("0", "O").replaceAll("-", " "))?.secret, secret);
  equal(parseCode(code.replace("G", "H")), undefined);
});

test("the genesis has the golden hash", () => {
  equal(parseGenesis(/```json\n(.*?)```/s.exec(spec("examples.md"))![1]!).hash, golden("genesis hash"));
});

test("a genesis with tokens has the node's hash, despite defaults, unsorted accounts and amounts above 2^53", () => {
  const json = `{
    "chainId": "vivim-test",
    "time": 1700000000000,
    "rulesVersion": 3,
    "validators": [{ "key": "did:key:z6Mkh1xAfityGfxNbcaciay55ovDd1uxNDgkVPVU5QzfE5mE", "power": 10 }],
    "parameters": { "registrationWorkBits": 8 },
    "tokens": {
      "treasury": 9007199254740993,
      "accounts": [
        { "did": "did:vivim:baaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", "amount": 9007199254740995 },
        { "did": "did:key:z6Mkh1xAfityGfxNbcaciay55ovDd1uxNDgkVPVU5QzfE5mE", "amount": 1 }
      ],
      "parameters": { "minFee": 5 }
    }
  }`;
  equal(parseGenesis(json).hash, "34b2d627851b05e824f203952ad60899997cfcb900752ec2d8142d6f0f2a2e34");
});

test("documents, keys and values of the state are the golden ones", async () => {
  const captions = [{ mediaType: "image/png", alt: "a cat", width: 0, height: 0 }];
  const document = { author: aliceDid, nonce: 7n, salt: hashOf("salt"), text: "東京", language: "ja", captions };
  const bytes = fromHex(golden("document"));
  deepEqual(parseDocument(bytes, "post"), { ...EMPTY_FIELDS, ...document });
  const post = parsePost(fromHex(golden("post")));
  deepEqual([post.author, post.parent?.author, post.mentions, post.edits], [aliceDid, bobDid, [bobDid], 1]);
  equal(post.revision.document, await cidOf(new Blob([bytes])));
  equal(toHex(stateKey.edge(aliceDid, bobDid)), golden("edge key"));
  equal(toHex(stateKey.account(aliceDid)), golden("did:vivim account key"));
  deepEqual(parseAccount(fromHex(golden("account"))), {
    nonce: 9n,
    quotaWindow: 3n,
    quotaUsed: 8,
    followers: 70_000,
    following: 2,
  });
  equal(parseSigningKey(fromHex(golden("identity"))), didKey(alice.publicKey));
  deepEqual(
    parseDevices(fromHex(golden("devices"))).map(({ permissions, lastHeight }) => [permissions, lastHeight]),
    [[[1, 3], 9n]],
  );
});

test("a friendship has the golden value, and one key for both persons", () => {
  deepEqual(parseFriendship(fromHex(golden("friendship"))), {
    requester: aliceDid,
    isAccepted: true,
    cursor: { height: 5n, index: 2 },
  });
  const ascending = [aliceDid, bobDid].map((did) => toHex(identifierOf(did))).sort();
  const expected = toHex(utf8("y")) + ascending.join("");
  equal(toHex(stateKey.friendship(aliceDid, bobDid)), expected);
  equal(toHex(stateKey.friendship(bobDid, aliceDid)), expected);
});

type ProofCase = { name: string; file: string; valid: boolean; facts?: { state: { value: string | null }[] } };

const vectors: { genesis: unknown; cases: ProofCase[] } = JSON.parse(spec("vectors/proofs.json"));
const genesis = parseGenesis(JSON.stringify(vectors.genesis));

test("the verifier accepts exactly the valid proof vectors", () => {
  ok(vectors.cases.length > 0);
  for (const { name, file, valid, facts } of vectors.cases) {
    if (valid) {
      const { state } = verifyProof(genesis, fromHex(file));
      const proven = state.map(({ key, value }) => ({ key: toHex(key), value: value && toHex(value) }));
      deepEqual(proven, facts?.state, name);
    } else {
      throws(() => verifyProof(genesis, fromHex(file)), Invalid, name);
    }
  }
});

test("the verifier refuses a proof with a changed byte, even if the checksum matches", () => {
  const vector = vectors.cases.find(({ facts }) => facts?.state.some(({ value }) => value));
  ok(vector);
  const body = fromHex(vector.file).subarray(0, -32);
  for (let at = 0; at < body.length; at += 7) {
    const changed = body.with(at, body[at]! ^ 1);
    throws(() => verifyProof(genesis, concat(changed, sha256(changed))), Invalid, `byte ${at}`);
  }
});

test("of the speccheck signatures only number 3 is good, as for libsodium", NEEDS_VECTORS, async () => {
  const speccheck = `${VECTORS}/ed25519-speccheck/cases.json`;
  const cases: Record<"pub_key" | "message" | "signature", string>[] = JSON.parse(readFileSync(speccheck, "utf8"));
  for (const check of [isSignedBy, isSignedByAsync]) {
    const verdicts = cases.map((one) => check(fromHex(one.pub_key), fromHex(one.message), fromHex(one.signature)));
    deepEqual(
      await Promise.all(verdicts),
      Array.from({ length: 12 }, (_, i) => i === 3),
    );
  }
});

test("a file has the CID that ipfs-unixfs-importer gives it", async () => {
  for (const size of [0, 1, 1 << 20, (1 << 20) + 1, (3 << 20) + 200]) {
    const bytes = Uint8Array.from({ length: size }, (_, i) => i % 251);
    const { cid } = await importBytes(bytes, { put: async (cid) => cid }, { profile: "unixfs-v1-2025" });
    equal(await cidOf(new Blob([bytes])), `${cid}`);
  }
});

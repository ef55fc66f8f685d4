// What the web app adds to ts-mls. MlsInteropTests puts the same code into groups with Vivim.Mls.
import { deriveSecret } from "ts-mls/crypto/kdf.js";
import { getCommitSecret } from "ts-mls/pathSecrets.js";
import { toNodeIndex } from "ts-mls/treemath.js";
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { test } from "node:test";
import type { LeafNodeKeyPackage } from "ts-mls";
import { randomBytes } from "../src/messages/bytes.ts";
import type { Group, KeyPackage } from "../src/messages/crypto/mls.ts";
import { fromHex } from "../src/protocol/encoding.ts";
import { alterPackage, commitUnchecked, encodePackage, suite } from "./support/forged-mls.ts";
import * as mls from "../src/messages/crypto/mls.ts";

const DAY_SECONDS = 86_400n;
const IDENTITY = Uint8Array.of(1);

async function createClient() {
  const seed = randomBytes(32);
  const secrets = await mls.createPackage(IDENTITY, seed);
  const keyPackage = await mls.verifyPackage(secrets.encoded);
  async function join(welcome: Uint8Array): Promise<Group> {
    const group = await mls.join(welcome, [secrets], seed);
    ok(group);
    return group;
  }
  return { seed, keyPackage, join };
}

async function forgePackage(change: Partial<LeafNodeKeyPackage> & { initKey?: Uint8Array }): Promise<KeyPackage> {
  const { keyPackage, seed } = await createClient();
  return alterPackage(keyPackage, seed, change);
}

/** Returns the members of a group of four, by leaf. */
async function createFour(): Promise<[Group, Group, Group, Group]> {
  const [b, c, d] = await Promise.all([createClient(), createClient(), createClient()]);
  const created = await mls.createGroup(Uint8Array.of(7), IDENTITY, randomBytes(32));
  const { next, welcome } = await mls.commit(created, [b.keyPackage, c.keyPackage, d.keyPackage], []);
  return [next, await b.join(welcome), await c.join(welcome), await d.join(welcome)];
}

function getKey({ ratchetTree }: Group, index: number): Uint8Array {
  const node = ratchetTree[index];
  ok(node);
  return (node.nodeType === "leaf" ? node.leaf : node.parent).hpkePublicKey;
}

test("the commit secret follows the highest node of the path, also below a blank root", async () => {
  const [, , third] = await createFour();
  const secret = randomBytes(32);
  const step = (from: Uint8Array) => deriveSecret(from, "path", suite.kdf);
  const full = (await mls.commit(third, [], [])).next.ratchetTree;
  const halfEmpty = (await mls.commit(third, [], [0, 1])).next.ratchetTree;

  // The node 5 is the parent of the last two leaves, and the node 3 is the root.
  equal(halfEmpty[3], undefined);
  deepEqual(await getCommitSecret(halfEmpty, toNodeIndex(5), secret, suite.kdf), await step(secret));
  deepEqual(await getCommitSecret(full, toNodeIndex(5), secret, suite.kdf), await step(await step(secret)));
});

test("a stored group has no private key of a blank node, and goes on", async () => {
  const [, , third, fourth] = await createFour();
  const staged = await mls.commit(third, [], [0, 1]);
  const { next } = await mls.processCommit(fourth, staged.commit);
  ok(next);

  const stored = mls.decodeGroup(mls.encodeGroup(next));

  deepEqual(Object.keys(stored.privatePath.privateKeys), ["5", "6"]);
  const later = await mls.commit(staged.next, [(await createClient()).keyPackage], []);
  const followed = await mls.processCommit(stored, later.commit);
  deepEqual(followed.next?.keySchedule.epochAuthenticator, later.next.keySchedule.epochAuthenticator);
});

test("a package needs two different X25519 keys to which others can encrypt", async () => {
  const key = (await createClient()).keyPackage.initKey;
  const orderEight = "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b8";
  const cases = [
    [{ hpkePublicKey: key.slice(1) }, /32 bytes/],
    [{ initKey: key.slice(1) }, /32 bytes/],
    [{ hpkePublicKey: new Uint8Array(32) }, /small order/],
    [{ hpkePublicKey: fromHex(`${orderEight}80`) }, /small order/],
    [{ initKey: fromHex(`${orderEight}00`) }, /small order/],
    [{ initKey: key, hpkePublicKey: key }, /init key equals/],
  ] as const;
  for (const [change, reason] of cases) {
    await rejects(mls.verifyPackage(encodePackage(await forgePackage(change))), reason);
  }
});

test("a package lasts at most 367 days", async () => {
  const notBefore = BigInt(Math.floor(Date.now() / 1000)) - DAY_SECONDS;
  const verify = async (notAfter: bigint) =>
    mls.verifyPackage(encodePackage(await forgePackage({ lifetime: { notBefore, notAfter } })));

  ok(await verify(notBefore + 367n * DAY_SECONDS));
  await rejects(verify(notBefore + 367n * DAY_SECONDS + 1n), /lifetime is too long/);
  await rejects(verify(2n ** 64n - 1n), /lifetime is too long/);
});

test("no commit adds a key that the tree or another added package has", async () => {
  const [first] = await createFour();
  const { keyPackage } = await createClient();

  // The commit's own path would replace the keys of the nodes 0, 1 and 3.
  for (const index of [0, 1, 3, 4]) {
    const twin = await forgePackage({ hpkePublicKey: getKey(first, index) });
    await rejects(mls.commit(first, [twin], []), /same encryption key/);
  }
  const twin = await forgePackage({ hpkePublicKey: keyPackage.leafNode.hpkePublicKey });
  await rejects(mls.commit(first, [keyPackage, twin], []), /same encryption key/);
});

test("a commit may add the key of a leaf that it removes", async () => {
  const [first, second] = await createFour();
  const staged = await mls.commit(first, [await forgePackage({ hpkePublicKey: getKey(first, 4) })], [2]);

  const { next } = await mls.processCommit(second, staged.commit);

  deepEqual(next?.keySchedule.epochAuthenticator, staged.next.keySchedule.epochAuthenticator);
});

test("a commit and a welcome with a repeated or a useless key are refused", async () => {
  const [first, second] = await createFour();
  const newcomer = await createClient();
  for (const [hpkePublicKey, reason] of [
    [getKey(first, 4), /same encryption key|not unique/],
    [new Uint8Array(31), /32 bytes/],
    [new Uint8Array(32), /small order/],
  ] as const) {
    const staged = await commitUnchecked(first, [newcomer.keyPackage, await forgePackage({ hpkePublicKey })]);

    await rejects(mls.processCommit(second, staged.commit), reason);
    await rejects(newcomer.join(staged.welcome), reason);
  }
});

test("a commit that changes its sender's identity is refused", async () => {
  const [first, second] = await createFour();
  const forger = mls.decodeGroup(mls.encodeGroup(first));
  const [own] = forger.ratchetTree;
  ok(own?.nodeType === "leaf");
  own.leaf.credential = { credentialType: "basic", identity: Uint8Array.of(2) };

  await rejects(mls.processCommit(second, (await mls.commit(forger, [], [])).commit), /sender's identity/);
  ok((await mls.processCommit(second, (await mls.commit(first, [], [])).commit)).next);
});

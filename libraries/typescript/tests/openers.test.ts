import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { test } from "node:test";
import { randomBytes } from "../src/messages/bytes.ts";
import { open, seal } from "../src/messages/crypto/boxes.ts";
import type { Database, StoredOpener } from "../src/messages/database.ts";
import { deriveOpener, restoreOpener, storeOpeners } from "../src/messages/openers.ts";

const CONTEXT = { circle: "circle", sender: "sender" };
const SEED = randomBytes(32);
const RECOVERY_SEED = randomBytes(32);

const hasBareKey = (openers: StoredOpener[]) => openers.some((opener) => "privateKey" in opener);

/** Stores both openers in a database that keeps what `keep` makes of a value. */
async function store(keep: (openers: StoredOpener[]) => StoredOpener[] | null): Promise<StoredOpener[]> {
  let stored: StoredOpener[] | null = null;
  const database = {
    put: async (_: string, openers: StoredOpener[]) => (stored = structuredClone(keep(openers))),
    get: async () => stored,
  };
  await storeOpeners(database as unknown as Database, SEED, RECOVERY_SEED);
  return stored ?? [];
}

async function assertUsable(stored: StoredOpener[]): Promise<void> {
  const openers = await Promise.all(stored.map(restoreOpener));
  deepEqual(
    openers.map(({ isBorrowed }) => isBorrowed),
    [undefined, true],
  );
  ok(openers.every(({ privateKey }) => !privateKey.extractable));
  for (const seed of [SEED, RECOVERY_SEED]) {
    const box = await seal(CONTEXT, Uint8Array.of(1, 2, 3), [(await deriveOpener(seed)).publicKey]);
    deepEqual(await open(CONTEXT, box, openers), Uint8Array.of(1, 2, 3));
  }
}

test("a browser that keeps X25519 keys stores them unwrapped", async () => {
  const stored = await store((openers) => openers);

  ok(hasBareKey(stored));
  await assertUsable(stored);
});

test("a browser that reads X25519 keys back as null stores them wrapped", async () => {
  const stored = await store((openers) => (hasBareKey(openers) ? null : openers));

  equal(stored.filter((opener) => "wrappingKey" in opener && !opener.wrappingKey.extractable).length, 2);
  await assertUsable(stored);
});

test("a browser that refuses X25519 keys stores them wrapped", async () => {
  const stored = await store((openers) => {
    if (hasBareKey(openers)) throw new DOMException("The object can not be cloned.", "DataCloneError");
    return openers;
  });

  await assertUsable(stored);
});

test("a browser that keeps neither form says so", async () => {
  await rejects(
    store(() => null),
    /cannot store/,
  );
});

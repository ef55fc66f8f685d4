// The storage of Node.js must behave as IndexedDB does. fake-indexeddb, which passes the web platform's tests, is the model.
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { IDBPDatabase } from "idb";
import { KeyRange } from "../src/storage/ranges.ts";
import { openStorage } from "../src/storage/sqlite/folder.ts";
import { decodeKey, encodeKey, type StoreKey } from "../src/storage/sqlite/keys.ts";
import { ProcessLocks } from "../src/storage/sqlite/locks.ts";
import type { DeviceStorage } from "../src/storage/storage.ts";
import { createFolder, openBrowserStorage } from "./support/device.ts";

const model = await openBrowserStorage();

const NUMBERS = [-Infinity, -1e300, -1.5, -0, 0, 5e-324, 1, 255, 256, 2 ** 53, Infinity];
const TEXTS = ["", "\0", "\0\0", "a", "a\0", "ab", "~", "\x7f", "\x80", "é", "\ud83d\ude00", "\ud83d", "\uffff"];

function createRandom(seed: number) {
  const below = (limit: number) => (((seed = (Math.imul(seed, 1_103_515_245) + 12_345) >>> 0) / 2 ** 32) * limit) | 0;
  const pick = <T>(items: readonly T[]) => items[below(items.length)]!;
  const key = (depth = 0): StoreKey => {
    const kind = below(depth < 2 ? 3 : 2);
    return kind === 2 ? Array.from({ length: below(3) }, () => key(depth + 1)) : kind ? pick(NUMBERS) + 0 : pick(TEXTS);
  };
  return { below, pick, key };
}

function openItems(storage: DeviceStorage, name = "items"): Promise<IDBPDatabase> {
  return storage.open(name, 1, (database) => {
    database.createObjectStore("items", { keyPath: "inner.id" }).createIndex("tag", "tag");
  });
}

test("keys sort as in IndexedDB, and decode to themselves", () => {
  const { key } = createRandom(1);
  for (let i = 0; i < 5_000; i++) {
    const [a, b] = [key(), key()];
    equal(Buffer.compare(encodeKey(a), encodeKey(b)), indexedDB.cmp(a, b), JSON.stringify([a, b]));
    deepEqual(decodeKey(encodeKey(a)), a);
  }
  deepEqual(encodeKey(-0), encodeKey(0));
});

test("random transactions read the same as in IndexedDB, also those that abort", async () => {
  const storage = await openStorage(createFolder());

  async function run(database: IDBPDatabase, seed: number): Promise<unknown[]> {
    const { below, pick, key } = createRandom(seed);
    const createRange = () => {
      const [lower = 0, upper = 0] = [key(), key()].sort((a, b) => indexedDB.cmp(a, b));
      const [isLowerOpen, isUpperOpen] = [below(2) > 0, below(2) > 0];
      if (indexedDB.cmp(lower, upper) === 0) return lower;
      const ranges = [KeyRange.lowerBound(lower, isLowerOpen), KeyRange.upperBound(upper, isUpperOpen)];
      return pick([...ranges, KeyRange.bound(lower, upper, isLowerOpen, isUpperOpen), lower]);
    };
    const transaction = database.transaction("items", "readwrite");
    const { store } = transaction;
    const seen: unknown[] = [];
    for (let step = 0; step < 30; step++) {
      const source = below(2) ? store : store.index("tag");
      const kind = below(12);
      const value = { inner: { id: key() }, tag: below(4) ? key() : null, rest: new Map([[1n, Uint8Array.of(step)]]) };
      if (kind < 7) seen.push(await store.put(value));
      if (kind === 7) await store.delete(below(4) ? key() : createRange());
      if (kind === 8) seen.push(await source.getAll(createRange(), pick([undefined, 2])));
      if (kind === 9) seen.push(await source.getAllKeys(createRange()), await source.get(key()));
      if (kind < 10) continue;
      for await (const cursor of source.iterate(createRange(), pick(["next", "prev"] as const))) {
        seen.push(cursor.key, cursor.primaryKey, cursor.value);
        if (below(8) === 0) await cursor.update({ ...cursor.value, tag: key() });
      }
    }
    if (below(4) === 0) transaction.abort();
    return [seen, await transaction.done.catch(({ name }) => name), await database.getAll("items")];
  }

  const [actual, expected] = [await openItems(storage), await openItems(model)];
  for (let seed = 1; seed <= 60; seed++) deepEqual(await run(actual, seed), await run(expected, seed), `seed ${seed}`);
  await storage.close();
});

test("a killed process keeps what it has committed, loses the rest, and frees its folder", async () => {
  const folder = createFolder();
  const script = `
    const { openStorage } = await import(${JSON.stringify(import.meta.resolve("../src/storage/sqlite/folder.ts"))});
    const storage = await openStorage(${JSON.stringify(folder)});
    const database = await storage.open("items", 1, (one) => one.createObjectStore("items", { keyPath: "inner.id" }));
    await database.put("items", { inner: { id: "kept" } });
    const { store } = database.transaction("items", "readwrite");
    // This outgrows SQLite's cache, so the file is changed before the commit.
    for (let id = 0; id < 100; id++) await store.put({ inner: { id }, bytes: new Uint8Array(100_000) });
    process.kill(process.pid, "SIGKILL");`;
  await rejects(async () => execFileSync(process.execPath, ["--no-warnings", "-e", script]), { signal: "SIGKILL" });

  const storage = await openStorage(folder);

  deepEqual(await (await openItems(storage)).getAllKeys("items"), ["kept"]);
  await storage.close();
});

test("a folder is private, has one user, and keeps no deleted text", async () => {
  const folder = join(createFolder(), "my bot");
  const storage = await openStorage(folder);
  const database = await openItems(storage);
  await database.put("items", { inner: { id: 1 }, text: "a secret" });
  const readFiles = () =>
    readdirSync(folder)
      .filter((name) => name !== "lock")
      .map((name) => join(folder, name));
  const hasSecret = () => readFiles().some((path) => readFileSync(path).includes("a secret"));
  ok(hasSecret());
  const { store, done } = database.transaction("items", "readwrite");
  await Promise.all([store.delete(1), done]);

  ok(!hasSecret());
  for (const path of [folder, ...readFiles()]) equal(statSync(path).mode & 0o077, 0, path);
  await rejects(openStorage(folder), { reason: "STORE_IN_USE" });
  await storage.close();
  await (await openStorage(folder)).close();
});

test("a failed upgrade leaves the earlier version, and a later version is refused", async () => {
  const folder = createFolder();
  const open = async (version: number, upgrade: (database: IDBPDatabase) => void) => {
    const storage = await openStorage(folder);
    const read = storage.open("items", version, upgrade).then((database) => database.getAll("items"));
    return read.finally(() => storage.close());
  };
  await open(2, (database) => void database.createObjectStore("items").put("first", 1));

  const failing = open(3, (database) => {
    database.createObjectStore("others").put("second", 1).catch(String);
    throw new Error("The upgrade has failed.");
  });

  await rejects(failing, /upgrade has failed/);
  await rejects(open(1, String), { name: "VersionError" });
  deepEqual(await open(2, String), ["first"]);
});

test("locks are granted in order, also after a failure and a waiter's abort", async () => {
  const locks = new ProcessLocks();
  const [held, quitter] = [Promise.withResolvers<void>(), new AbortController()];
  const order: number[] = [];
  const first = locks.run("a", () => held.promise);
  equal(await locks.isWanted("a"), false);
  const rest = [1, 2, 3].map((one) =>
    locks.run("a", async () => order.push(one), one === 2 ? quitter.signal : undefined),
  );
  equal(await locks.isWanted("a"), true);

  quitter.abort();
  held.reject(new Error("The work has failed."));
  await Promise.allSettled([first, ...rest]);

  deepEqual(order, [1, 3]);
});

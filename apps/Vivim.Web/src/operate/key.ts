// The key that an operator admits. It has its own database, so signing out of the social app leaves it alone.
import { type Key, newKey } from "@vivim/client/internal/protocol/signing.ts";
import { type DBSchema, openDB } from "idb";

interface Schema extends DBSchema {
  keys: { key: "current"; value: Key };
}

let cached: Promise<Key> | undefined;

/** Returns this browser's non-extractable key for the dashboard, and generates it on the first visit. */
export function getOperatorKey(): Promise<Key> {
  // The lock keeps two new tabs from generating a key each.
  cached ??= navigator.locks.request("operator key", loadOrGenerateKey);
  return cached;
}

async function loadOrGenerateKey(): Promise<Key> {
  const database = await openDB<Schema>("vivim-operator", 1, {
    upgrade: (created) => created.createObjectStore("keys"),
  });
  try {
    const stored = await database.get("keys", "current");
    if (stored) return stored;
    const key = await newKey();
    await database.add("keys", key, "current");
    return key;
  } finally {
    database.close();
  }
}

// Copies of what the person has read, for the time without a node.
import { database } from "../device/database.ts";
import { isUnreachable } from "./errors.ts";

const MAX_COPIES = 2_000;

/** With MAX_COPIES this bounds the copies at 500 MiB. Texts and facts, which are most of them, have less than 1 KiB. */
const MAX_COPY_BYTES = 256 * 1024;

/** Asks the node, and keeps the answer. If the node cannot be reached, it returns the last answer of that name. */
export async function orCopy<T>(name: string, ask: () => Promise<T>): Promise<T> {
  try {
    const value = await ask();
    // A full disk must not keep the person from reading.
    if (!(value instanceof Blob && value.size > MAX_COPY_BYTES)) keep(name, value).catch(console.warn);
    return value;
  } catch (error) {
    const copy = isUnreachable(error) && (await (await database()).get("copies", name));
    if (!copy) throw error;
    return copy.value as T;
  }
}

/** As `orCopy`, for an answer that never changes. */
export async function copyOr<T>(name: string, ask: () => Promise<T>): Promise<T> {
  return ((await (await database()).get("copies", name))?.value as T | undefined) ?? orCopy(name, ask);
}

async function keep(name: string, value: unknown): Promise<void> {
  const { store, done } = (await database()).transaction("copies", "readwrite");
  await Promise.all([done, store.put({ value, atMs: Date.now() }, name).then(async () => {
    if ((await store.count()) > MAX_COPIES) await (await store.index("atMs").openCursor())?.delete();
  })]);
}

// A deleted account in the state: docs/spec/deletion.md.
import { Reader } from "./encoding.ts";
import { UNDO_WINDOW_MS } from "./key-history.ts";

/** The first rules-version in which an account can be deleted. */
export const DELETION_RULES_VERSION = 4;

/** Both are block times. Until `openUntilMs`, the recovery code restores the account. */
export type Deletion = { timeMs: number; openUntilMs: number };

/** Parses the value at `stateKey.deletion`. */
export function parseDeletion(value: Uint8Array): Deletion {
  const reader = new Reader(value);
  reader.u64(); // The height.
  const timeMs = Number(reader.u64());
  return { timeMs, openUntilMs: timeMs + UNDO_WINDOW_MS };
}

/** Whether the recovery code still undoes a deletion at a block time. */
export function canRestore({ openUntilMs }: Deletion, timeMs: number): boolean {
  return timeMs <= openUntilMs;
}

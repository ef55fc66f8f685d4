// An identity's key operations, and which of them a key can undo: docs/spec/keys.md#key-operations.
import { didKey, identifierOf, keyOf } from "./did.ts";
import { concat, Reader, sha256, u8, u32, utf8 } from "./encoding.ts";

/** How long a stronger key can undo an operation, in block time. */
export const UNDO_WINDOW_MS = 72 * 3_600_000;

const MAX_OPERATIONS_PER_WINDOW = 16;

/** An identity's did:keys. The strongest rotation key is first. */
export type Keys = { signingKey: string; rotationKeys: string[] };

/** `signerRank` counts among the rotation keys of `previous`. */
export type KeyOperation = Keys & {
  number: number;
  previous: number;
  signerRank: number;
  timeMs: number;
  isUndone: boolean;
};

/** All operations by their numbers, from the registration on, as of a block time. */
export type KeyHistory = { operations: KeyOperation[]; timeMs: number };

/** The state's key of one of a person's key operations. */
export function getOperationKey(person: string, number: number): Uint8Array {
  return concat(utf8("K"), identifierOf(person), u32(number));
}

/** Parses the value at `getOperationKey`. */
export function parseOperation(value: Uint8Array): KeyOperation {
  const reader = new Reader(value);
  const position = { number: reader.u32(), previous: reader.u32(), signerRank: reader.u8() };
  const keys = { signingKey: didKey(reader.raw(32)), rotationKeys: readKeys(reader) };
  reader.u64(); // The height.
  const timeMs = reader.u64();
  reader.u32(); // The next operation.
  const undoneBy = reader.u32();
  return { ...position, ...keys, timeMs: Number(timeMs), isUndone: undoneBy > 0 };
}

/** Returns the present keys from the value at `stateKey.identity`. */
export function parseIdentity(identity: Uint8Array): Keys {
  const reader = new Reader(identity);
  const signingKey = didKey(reader.raw(32));
  reader.u64(); // The height of the registration.
  return { signingKey, rotationKeys: readKeys(reader) };
}

function readKeys(reader: Reader): string[] {
  return Array.from({ length: reader.u8() }, () => didKey(reader.raw(32)));
}

/** The hash by which the next operation names an operation's keys. */
export function hashKeys({ signingKey, rotationKeys }: Keys): Uint8Array {
  return sha256(keyOf(signingKey), u8(rotationKeys.length), ...rotationKeys.map(keyOf));
}

/** The operation that has set the present keys. */
export const getLatest = ({ operations }: KeyHistory): KeyOperation => operations.at(-1)!;

const getPrevious = ({ operations }: KeyHistory, { previous }: KeyOperation) => operations[previous]!;

/** Whether some rotation key can still undo an operation. */
export function isOpen(history: KeyHistory, { isUndone, signerRank, timeMs }: KeyOperation): boolean {
  return !isUndone && signerRank > 0 && history.timeMs <= timeMs + UNDO_WINDOW_MS;
}

/** Whether an operation has put another key in the place of the recovery code's. */
export function replacesCode(history: KeyHistory, operation: KeyOperation): boolean {
  return operation.rotationKeys[0] !== getPrevious(history, operation).rotationKeys[0];
}

/**
 * Chooses the operation that a recovery code's next one follows, which undoes all later ones. Without `wantsUndo`, it
 * undoes only if a weaker key stands in the way. Returns undefined if the code has been replaced for good.
 */
export function choosePrevious(history: KeyHistory, codeKey: string, wantsUndo: boolean): KeyOperation | undefined {
  const latest = getLatest(history);
  const open = history.operations.filter((operation) => isOpen(history, operation));
  // From the oldest on, because a thief could overturn the undo of any later one.
  const undoable = open.find((operation) => {
    const rank = getPrevious(history, operation).rotationKeys.indexOf(codeKey);
    return rank >= 0 && rank < operation.signerRank;
  });
  const isInControl = [...open.map((operation) => getPrevious(history, operation)), latest].every(
    ({ rotationKeys }) => rotationKeys[0] === codeKey,
  );
  const recent = history.operations.filter(
    ({ number, isUndone, timeMs }) => number > 0 && !isUndone && history.timeMs <= timeMs + UNDO_WINDOW_MS,
  );
  if (undoable && (wantsUndo || !isInControl || recent.length >= MAX_OPERATIONS_PER_WINDOW)) {
    return getPrevious(history, undoable);
  }
  // Whoever holds a stronger key could undo the new operation.
  return latest.rotationKeys[0] === codeKey ? latest : undefined;
}

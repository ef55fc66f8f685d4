// Node.js has no IDBKeyRange, and a library must not add globals.

/** The fields of an IDBKeyRange, which are all that the SQLite storage reads. An undefined bound is no bound. */
export type Bounds = Pick<IDBKeyRange, "lower" | "upper" | "lowerOpen" | "upperOpen">;

function createRange(bounds: Bounds): IDBKeyRange {
  const { lower, upper, lowerOpen, upperOpen } = bounds;
  if (!globalThis.IDBKeyRange) return bounds as IDBKeyRange;
  if (lower === undefined) return IDBKeyRange.upperBound(upper, upperOpen);
  if (upper === undefined) return IDBKeyRange.lowerBound(lower, lowerOpen);
  return IDBKeyRange.bound(lower, upper, lowerOpen, upperOpen);
}

/** IDBKeyRange's functions, for every storage. */
export const KeyRange = {
  bound: (lower: IDBValidKey, upper: IDBValidKey, lowerOpen = false, upperOpen = false): IDBKeyRange =>
    createRange({ lower, upper, lowerOpen, upperOpen }),
  lowerBound: (lower: IDBValidKey, lowerOpen = false): IDBKeyRange =>
    createRange({ lower, upper: undefined, lowerOpen, upperOpen: true }),
  upperBound: (upper: IDBValidKey, upperOpen = false): IDBKeyRange =>
    createRange({ lower: undefined, upper, lowerOpen: true, upperOpen }),
};

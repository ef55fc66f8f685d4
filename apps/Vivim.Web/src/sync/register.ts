// One entry of a document, a multi-value register: docs/spec/sync.md#documents.

/** An operation's effect. `value` is undefined for a removal. */
export type Write = { id: string; clock: bigint; value: string | undefined };

/** It remembers the replaced ids, so a write may arrive after its successor. */
export type Register = { live: Write[]; replaced: Set<string> };

/** An edit that is no operation yet. */
export type Edit = { value: string | undefined; replaces: string[]; timeMs: number };

/** An entry as this browser shows it: the merged operations, and over them its pending edit. */
export type Entry = { register: Register; edit: Edit | undefined };

/** The most ids that a change may replace. */
export const MAX_REPLACED = 1_000;

/** The largest value of an entry. */
export const MAX_VALUE_BYTES = 64 * 1024;

/** The state of an entry that nobody has written. */
export const createRegister = (): Register => ({ live: [], replaced: new Set() });

/** Adds a write in place. Neither the order of writes nor a repeat matters. */
export function addWrite(register: Register, write: Write, replaces: string[]): void {
  for (const id of replaces) register.replaced.add(id);
  const writes = [...register.live.filter(({ id }) => id !== write.id), write];
  register.live = writes.filter(({ id }) => !register.replaced.has(id)).sort(byRank);
}

/** The entry's value, or undefined if it is removed. */
export function getValue({ register, edit }: Entry): string | undefined {
  return edit ? edit.value : register.live[0]?.value;
}

/** The entry's value and those of concurrent writes, each once and the best first. */
export function listValues({ register, edit }: Entry): string[] {
  const rivals = register.live.filter(({ id }) => !edit?.replaces.includes(id));
  return [...new Set([edit, ...rivals].flatMap((write) => write?.value ?? []))];
}

/**
 * Returns the entry's pending edit after a change, or undefined if it needs none.
 * With `seen`, only writes of those values are replaced, so one that arrives while the user types stays a conflict.
 */
export function planEdit(entry: Entry, value: string | undefined, timeMs: number, seen?: string[]): Edit | undefined {
  const { live } = entry.register;
  // A pending edit hides the writes that have arrived after it.
  const isSeen = (write: Write) =>
    seen ? !write.value || write.value === value || seen.includes(write.value) : !entry.edit;
  const ids = [...(entry.edit?.replaces ?? []), ...live.filter(isSeen).map(({ id }) => id)];
  const replaces = [...new Set(ids)].slice(0, MAX_REPLACED);
  const dropsValue = live.some((write) => replaces.includes(write.id) && (write.value ?? value) !== value);
  const isShown = value === undefined || value === live[0]?.value;
  return isShown && !dropsValue ? undefined : { value, replaces, timeMs };
}

/** A value wins over a removal. Then the higher clock wins, and then the higher id. */
function byRank(a: Write, b: Write): number {
  const byRemoval = Number(a.value === undefined) - Number(b.value === undefined);
  return byRemoval || Number(b.clock - a.clock) || (a.id < b.id ? 1 : -1);
}

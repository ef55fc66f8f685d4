// Keeps a draft of something that exists, such as a profile, on top of its present revision.

/** A part of a form that changes as a whole. `spell` is equal for equal contents, and `show` is for the user. */
export type Part<T> = {
  label: string;
  fields: (keyof T)[];
  spell: (values: T) => string;
  show?: (values: T) => string;
};

/** `base` has each part's spelling in the revision that the draft is written over. A draft of 0.2.0 has none. */
export type Based<T> = T & { base?: Record<string, string> };

/** A draft, and its parts that both the user and another device have changed. */
export type Rebased<T> = { draft: Based<T>; conflicts: Part<T>[] };

/** A part that is one text. */
export function textPart<K extends string>(label: string, field: K): Part<Record<K, string>> {
  return { label, fields: [field], spell: (values) => values[field] };
}

/** Gives each part that the user has not changed its present content. */
export function rebase<T extends object>(stored: Based<T>, present: T, parts: Part<T>[]): Rebased<T> {
  let draft = stored;
  const conflicts: Part<T>[] = [];
  for (const part of parts) {
    const [own, newer, base] = [part.spell(stored), part.spell(present), stored.base?.[part.label]];
    if (newer === base) continue;
    if (own === newer) draft = keepOwn(draft, present, part);
    else if (own === base) draft = takeNewer(draft, present, part);
    else conflicts.push(part);
  }
  return { draft, conflicts };
}

/** Notes that the user's version of a part is to replace the present one. */
export function keepOwn<T extends object>(draft: Based<T>, present: T, { label, spell }: Part<T>): Based<T> {
  return { ...draft, base: { ...draft.base, [label]: spell(present) } };
}

/** Drops the user's version of a part. */
export function takeNewer<T extends object>(draft: Based<T>, present: T, part: Part<T>): Based<T> {
  const fields = Object.fromEntries(part.fields.map((field) => [field, present[field]]));
  return keepOwn({ ...draft, ...fields }, present, part);
}

/** A new draft of the present revision. */
export function beginDraft<T extends object>(present: T, parts: Part<T>[]): Based<T> {
  return { ...present, base: Object.fromEntries(parts.map(({ label, spell }) => [label, spell(present)])) };
}

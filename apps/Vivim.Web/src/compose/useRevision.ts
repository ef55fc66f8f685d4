// Forms that change something which another device may change too.
import { useState } from "react";
import { type DraftPicture, type DraftState, hasDraft, useDraft } from "./drafts.ts";
import { type Based, beginDraft, keepOwn, type Part, rebase, takeNewer } from "./rebase.ts";

/** A part's present content, which differs from what the user has written. The form must not save before their choice. */
export type Conflict = { label: string; newer: string; keepOwn: () => void; takeNewer: () => void };

/** A form's state on top of the present revision. */
export type Revision<T> = DraftState<T> & { conflicts: Conflict[] };

/** As `useDraft`. A part follows `present` until the user changes it. */
export function useStoredRevision<T extends object>(key: string, present: T, parts: Part<T>[]): Revision<T> {
  // A stored draft brings its own base, or has an unknown one.
  const state = useDraft<Based<T>>(key, () => (hasDraft(key) ? present : beginDraft(present, parts)));
  return revise(state, present, parts);
}

/** The same for a form whose input ends when it closes. */
export function useRevision<T extends object>(present: T, parts: Part<T>[]): Omit<Revision<T>, "discard"> {
  const [draft, setDraft] = useState(() => beginDraft(present, parts));
  const update: DraftState<Based<T>>["update"] = (change) =>
    setDraft((current) => ({ ...current, ...(typeof change === "function" ? change(current) : change) }));
  return revise({ draft, update, discard: () => undefined }, present, parts);
}

/** Throws a sentence for the user while a conflict is open. */
export function requireChoices(conflicts: Conflict[]): void {
  if (conflicts.length > 0) throw new Error("First choose which version to keep.");
}

/** The part of a form that holds its files. */
export function picturesPart(label: string): Part<{ pictures: DraftPicture[] }> {
  return {
    label,
    fields: ["pictures"],
    spell: ({ pictures }) => JSON.stringify(pictures.map(({ cid, alt }) => [cid, alt])),
    show: ({ pictures }) => pictures.map(({ alt }) => alt || "A file without a description").join("\n"),
  };
}

function revise<T extends object>(state: DraftState<Based<T>>, present: T, parts: Part<T>[]): Revision<T> {
  const { draft, conflicts } = rebase(state.draft, present, parts);
  const change = (apply: (current: Based<T>) => Based<T>) =>
    state.update((stored) => apply(rebase(stored, present, parts).draft));
  return {
    draft,
    discard: state.discard,
    update: (fields) =>
      change((current) => ({ ...current, ...(typeof fields === "function" ? fields(current) : fields) })),
    conflicts: conflicts.map((part) => ({
      label: part.label,
      newer: (part.show ?? part.spell)(present),
      keepOwn: () => change((current) => keepOwn(current, present, part)),
      takeNewer: () => change((current) => takeNewer(current, present, part)),
    })),
  };
}

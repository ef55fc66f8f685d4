// Unsent forms. Texts lie in localStorage, whose writes are synchronous and so survive a reload right after a
// keystroke. Pictures are too large for it, and lie in IndexedDB.
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { cidOf } from "@vivim/client/internal/protocol/cid.ts";
import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { useRef, useState } from "react";
import { openDatabase } from "../device/database.ts";
import { toast } from "../ui/toast.tsx";

/**
 * A picture or a video. One without `storageKey` is already on the node. `mayHaveMetadata` is present, as true or false,
 * if 0.2.0 has cleaned the file, which left more in it.
 */
export type DraftPicture = Omit<Attachment, "file"> & { storageKey?: string; mayHaveMetadata?: boolean };

type Change<T> = Partial<T> | ((current: T) => Partial<T>);

/** A form's state, with the functions that change it and delete it. */
export type DraftState<T> = { draft: T; update: (change: Change<T>) => void; discard: () => void };

const PREFIX = "draft/";

/** State that is saved on every change, and comes back the next time that the form opens. */
export function useDraft<T extends object>(key: string, createInitial: () => T): DraftState<T> {
  const item = PREFIX + key;
  const [draft, setDraft] = useState<T>(() => ({ ...createInitial(), ...readDraft(key) }));
  // A picture is added after its conversion, during which the user may have typed on.
  const latest = useRef(draft);

  function update(change: Change<T>): void {
    latest.current = { ...latest.current, ...(typeof change === "function" ? change(latest.current) : change) };
    setDraft(latest.current);
    try {
      localStorage.setItem(item, JSON.stringify(latest.current));
    } catch {
      toast("The browser's storage is full, so this draft is not saved.");
    }
  }

  function discard(): void {
    localStorage.removeItem(item);
    deletePictures(key).catch(console.warn);
  }

  return { draft, update, discard };
}

/** Keeps a picture until its draft is discarded. */
export async function storePicture(
  draftKey: string,
  { file, ...picture }: Required<Attachment>,
): Promise<DraftPicture> {
  const storageKey = `${draftKey}/${picture.cid}`;
  const database = await openDatabase();
  await database.put("pictures", file, storageKey).catch((cause: unknown) => {
    throw new Error("This browser has no room to keep the file.", { cause });
  });
  return { ...picture, storageKey };
}

/** Joins a draft's picture with its bytes. */
export async function loadPicture({ storageKey, mayHaveMetadata, ...picture }: DraftPicture): Promise<Attachment> {
  if (!storageKey) return picture;
  const database = await openDatabase();
  const file = await database.get("pictures", storageKey);
  if (!file) throw new Error("A file is no longer stored in this browser. Remove it, and add it again.");
  if (mayHaveMetadata === undefined) return { ...picture, file };
  const { cleanOrRefuse } = await import("../media/prepare.ts").catch(throwLoadError);
  const cleaned = await cleanOrRefuse(file, "this draft's file");
  return { ...picture, file: cleaned, cid: await cidOf(cleaned) };
}

/** Frees the room of a file that has left its draft. */
export async function deletePicture({ storageKey }: DraftPicture): Promise<void> {
  if (storageKey) await (await openDatabase()).delete("pictures", storageKey);
}

async function deletePictures(draftKey: string): Promise<void> {
  const database = await openDatabase();
  await database.delete("pictures", IDBKeyRange.bound(`${draftKey}/`, `${draftKey}/\uffff`));
}

/** The keys of all stored drafts. */
export function listDraftKeys(): string[] {
  return Object.keys(localStorage).flatMap((item) => (item.startsWith(PREFIX) ? item.slice(PREFIX.length) : []));
}

/** Whether a form has left a draft. */
export function hasDraft(key: string): boolean {
  return localStorage.getItem(PREFIX + key) !== null;
}

/** The stored fields of a draft, if any. */
export function readDraft(key: string): object {
  try {
    return JSON.parse(localStorage.getItem(PREFIX + key) ?? "{}") as object;
  } catch {
    return {};
  }
}

// Unsent forms. Texts lie in localStorage, whose writes are synchronous and so survive a reload right after a
// keystroke. Pictures are too large for it, and lie in IndexedDB.
import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { useRef, useState } from "react";
import { openDatabase } from "../device/database.ts";
import type { PreparedFile } from "../media/prepare.ts";
import { toast } from "../ui/toast.tsx";

/** A picture or a video. One without `storageKey` is already on the node. */
export type DraftPicture = Omit<PreparedFile, "file"> & { storageKey?: string };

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
export async function storePicture(draftKey: string, { file, ...picture }: PreparedFile): Promise<DraftPicture> {
  const storageKey = `${draftKey}/${picture.cid}`;
  const database = await openDatabase();
  await database.put("pictures", file, storageKey).catch((cause: unknown) => {
    throw new Error("This browser has no room to keep the file.", { cause });
  });
  return { ...picture, storageKey };
}

/** Joins a draft's picture with its bytes. */
export async function loadPicture({ storageKey, ...picture }: DraftPicture): Promise<Attachment> {
  if (!storageKey) return picture;
  const database = await openDatabase();
  const file = await database.get("pictures", storageKey);
  if (!file) throw new Error("A file is no longer stored in this browser. Remove it, and add it again.");
  return { ...picture, file };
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

/** The stored fields of a draft, if any. */
export function readDraft(key: string): object {
  try {
    return JSON.parse(localStorage.getItem(PREFIX + key) ?? "{}") as object;
  } catch {
    return {};
  }
}

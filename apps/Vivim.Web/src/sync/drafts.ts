// Joins the composer's drafts in localStorage to the document "drafts". Beside each draft lies its base: the text that
// it last gave to the replica, or took from it. A draft that differs from its base has changes that the replica lacks.
import { listDraftKeys, readDraft } from "../compose/drafts.ts";
import type { DraftText } from "../compose/post-draft.ts";
import { joinWarning } from "../posts/content-warning.ts";
import { encodeMentions } from "../text/mentions.ts";
import { listValues } from "./register.ts";
import { readEntry, readState, writeEntry } from "./replica.ts";

/** `texts` has the winner first. `isCurrent` says that the replica knows the entry, and all of this browser's changes. */
export type Versions = { texts: string[]; base: string; isCurrent: boolean };

const DOCUMENT = "drafts";
const BASE = "draft-base/";

const toName = (key: string) => key.replace("/", ":");
const readBase = (key: string) => localStorage.getItem(BASE + key) ?? "";
const readText = (key: string) => toSharedText({ text: "", mentions: {}, warning: "", ...readDraft(key) });
const inTurn = (work: () => Promise<void>) => navigator.locks.request("drafts", work);

/** Whether a draft reaches other devices. That of an edit begins as the post's text, and stays here. */
export const isShared = (key: string): boolean => /^(new|(reply|quote)\/[0-9a-f]{64})$/.test(key);

/**
 * The text as other devices get it: with its warning, with DIDs for mentions, and without what Protobuf would not give
 * back. A warning alone is no draft, since each reply may begin with one.
 */
export function toSharedText(draft: DraftText): string {
  const body = encodeMentions(draft);
  return (body && joinWarning({ warning: draft.warning, body })).toWellFormed().replace(/^\uFEFF+/, "");
}

/** Makes a draft's changes a pending edit, which also replaces the versions that the user has `dropped`. */
export async function saveDraft(key: string, dropped: string[] = []): Promise<void> {
  await inTurn(async () => {
    const [text, base] = [readText(key), readBase(key)];
    if (text === base && dropped.length === 0) return;
    await writeEntry(DOCUMENT, toName(key), text || undefined, [base, ...dropped]);
    writeBase(key, text);
  });
}

/** Saves all drafts, those of a tab that has closed in mid-sentence too. Returns the first failure. */
export async function saveDrafts(): Promise<unknown> {
  const based = Object.keys(localStorage).flatMap((item) => (item.startsWith(BASE) ? item.slice(BASE.length) : []));
  const keys = [...new Set([...listDraftKeys(), ...based])].filter(isShared);
  const results = await Promise.allSettled(keys.map((key) => saveDraft(key)));
  return results.find((result) => result.status === "rejected")?.reason;
}

/** Shows a draft's versions to `follow`, which may make the winner the local draft before it returns. */
export async function followDraft(key: string, follow: (versions: Versions) => void): Promise<void> {
  await inTurn(async () => {
    const entry = await readEntry(DOCUMENT, toName(key));
    // A checkpoint leaves no trace of a removed draft.
    const isCompacted = (await readState()).checkpoints !== undefined;
    const texts = listValues(entry).filter(Boolean);
    const base = readBase(key);
    const isKnown = entry.edit !== undefined || entry.register.live.length > 0 || isCompacted;
    const isCurrent = isKnown && readText(key) === base;
    follow({ texts, base, isCurrent });
    if (isCurrent) writeBase(key, readText(key));
  });
}

function writeBase(key: string, text: string): void {
  if (text) localStorage.setItem(BASE + key, text);
  else localStorage.removeItem(BASE + key);
}

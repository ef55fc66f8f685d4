// The document "bookmarks": notes by the ids of posts.
import { isPostId } from "@vivim/client/internal/posts/verification.ts";
import { getValue } from "./register.ts";
import { listEntries, writeEntry } from "./replica.ts";

/** `note` may be empty. */
export type Bookmark = { post: string; note: string; timeMs: number };

const DOCUMENT = "bookmarks";

/** Lists the bookmarks, the latest first. */
export async function listBookmarks(): Promise<Bookmark[]> {
  const bookmarks = [...(await listEntries(DOCUMENT))].flatMap(([post, entry]) => {
    const note = getValue(entry);
    const timeMs = entry.edit?.timeMs ?? Number((entry.register.live[0]?.clock ?? 0n) / 1_000n);
    return note !== undefined && isPostId(post) ? { post, note, timeMs } : [];
  });
  return bookmarks.sort((a, b) => b.timeMs - a.timeMs);
}

/** Adds or removes a bookmark, as a pending edit. */
export function writeBookmark(post: string, isBookmarked: boolean): Promise<void> {
  return writeEntry(DOCUMENT, post, isBookmarked ? "" : undefined);
}

// What the feed knows of the replica, whose code loads apart from it.
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { createStore } from "../device/store.ts";
import { toast, toastError } from "../ui/toast.tsx";

const load = () => import("./background.ts").catch(throwLoadError);

/** The ids of the bookmarked posts. */
export const bookmarkedPosts = createStore<ReadonlySet<string>>(new Set());

/** Starts to synchronise drafts, bookmarks and the state of the chats. */
export async function startSync(): Promise<void> {
  (await load()).watchReplica();
}

/** Adds or removes a bookmark, and says so. */
export function changeBookmark(post: string, isBookmarked: boolean): void {
  load()
    .then(({ setBookmark }) => setBookmark(post, isBookmarked))
    .then(() => toast(isBookmarked ? "The post is bookmarked." : "The bookmark is removed."), toastError);
}

// What the feed knows of the replica, whose code loads apart from it.
import { createStore } from "../device/store.ts";

/** The ids of the bookmarked posts. */
export const bookmarkedPosts = createStore<ReadonlySet<string>>(new Set());

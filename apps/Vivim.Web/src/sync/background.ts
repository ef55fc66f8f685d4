// Decides when the replica synchronises, and keeps this tab's views current.
import { isPassing } from "@vivim/client/internal/messages/failures.ts";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { subscribe } from "../device/tabs.ts";
import { describeError } from "../node/errors.ts";
import { queryClient } from "../node/query-client.ts";
import { listBookmarks, writeBookmark } from "./bookmarks.ts";
import type { CompactionMode } from "./compaction.ts";
import { saveDrafts } from "./drafts.ts";
import { noteOutcome } from "./replica.ts";
import { bookmarkedPosts } from "./summary.ts";

const RETRY_MS = 30_000;
const UNEQUAL = "The operator's digest still differs. Changes by a former key move only with your signing key.";

// The composer must not wait for the code of private messages.
const loadSession = () => import("./session.ts").catch(throwLoadError);

/** The synchronisation that has yet to begin. It serves all who ask until then. */
let waiting: Promise<void> | undefined;
let retryTimer: number | undefined;

/** Synchronises now, when the tab gets the focus, and when the node is back. */
export function watchReplica(): void {
  subscribe("replicaChanged", refresh);
  subscribe("messagesChanged", () =>
    loadSession()
      .then((session) => session.unlockOperations())
      .catch(console.warn),
  );
  let wasDown = false;
  subscribe("connection", (connection) => {
    if (wasDown && connection === "up") void requestSync();
    wasDown = connection === "down";
  });
  addEventListener("focus", () => void requestSync());
  refresh();
  void requestSync();
  import("./chat-watcher.ts").then(({ watchChats }) => watchChats(requestSync), console.warn);
}

/** Saves the drafts and synchronises, in one tab at a time. It never rejects: Settings shows a failure. */
export function requestSync(): Promise<void> {
  waiting ??= navigator.locks
    .request("sync", () => {
      waiting = undefined;
      return synchronize("when-due");
    })
    .then(() => undefined, console.warn);
  return waiting;
}

/** As `requestSync`, and compacts the logs. Settings shows what has prevented that. */
export async function compactNow(mode: "now" | "forced"): Promise<void> {
  await navigator.locks.request("sync", () => synchronize(mode));
}

/** Adds or removes a bookmark. It does not wait for the node. */
export async function setBookmark(post: string, isBookmarked: boolean): Promise<void> {
  await writeBookmark(post, isBookmarked);
  void requestSync();
}

async function synchronize(mode: CompactionMode): Promise<void> {
  clearTimeout(retryTimer);
  try {
    const unsaved = await saveDrafts();
    const isEqual = await (await loadSession()).synchronizeReplica(mode);
    const failure = unsaved ? describeError(unsaved) : undefined;
    await noteOutcome(isEqual ? { syncedMs: Date.now(), failure } : { failure: UNEQUAL });
  } catch (error) {
    if (isPassing(error)) retryTimer = window.setTimeout(requestSync, RETRY_MS);
    await noteOutcome({ failure: describeError(error) });
  }
}

function refresh(): void {
  // Invalidating alone would let a first read finish, which may predate the change.
  const filter = { queryKey: ["replica"] };
  void queryClient.cancelQueries(filter).then(() => queryClient.invalidateQueries(filter));
  listBookmarks().then((bookmarks) => bookmarkedPosts.set(new Set(bookmarks.map(({ post }) => post))), console.warn);
}

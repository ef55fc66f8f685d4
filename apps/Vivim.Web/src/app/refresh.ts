// Decides which cached answers each event makes stale.
import type { QueryKey } from "@tanstack/react-query";
import { toHex } from "@vivim/client/internal/protocol/encoding.ts";
import { FeedKind, type FeedPost } from "@vivim/client/protos/social_pb.js";
import { device, getViewer } from "../device/device.ts";
import { subscribe } from "../device/tabs.ts";
import { nameDevice } from "../identity/device-names.ts";
import { queryClient } from "../node/query-client.ts";
import type { PendingEntry } from "../outbox/pending.ts";
import { rereadPeople, rereadPosts } from "./on-screen.ts";
import { pollWhileVisible } from "./polling.ts";

/** A busy chain makes a block each second. Feeds look for new posts less often. */
const FEED_CHECK_INTERVAL_MS = 3_000;

/** Fetches the effects of an action that the chain has accepted. */
export function refreshAfter(action: PendingEntry["action"]): Promise<unknown> {
  switch (action.case) {
    case "post":
      return invalidate(
        ["feed-head"],
        ["thread"],
        ["post", toHex(action.value.replyTo)],
        ["post", toHex(action.value.quote)],
      );
    case "deletePost": {
      const id = toHex(action.value.post);
      const reposted = listCachedPosts().filter(({ ownRepost }) => ownRepost === id);
      return invalidate(["feed-head"], ["thread"], ["post", id], ...reposted.map((post) => ["post", post.id]));
    }
    case "editPost":
    case "repost":
    case "react":
    case "unreact":
      return invalidate(["feed-head"], ["thread"], ["post", toHex(action.value.post)]);
    case "follow":
    case "unfollow":
      return invalidate(["graph"], ["feed", FeedKind.HOME], ["feed-head"]);
    case "changeFriendship":
    case "befriend":
      return refreshFriendships();
    case "removeDevice":
      return nameDevice(action.value.key, "").then(() => queryClient.invalidateQueries());
    case "setProfile":
      return invalidate(["profile", getViewer()]);
    case "report":
      return Promise.resolve();
    default:
      return queryClient.invalidateQueries();
  }
}

/** Fetches the effects of a step in a friendship. */
export function refreshFriendships(): Promise<unknown> {
  return invalidate(["graph"], ["notifications", "unread"]);
}

/** Keeps this tab's views current with the stream, and with what other tabs do. */
export function startRefreshing(): void {
  subscribe("notified", () => invalidate(["notifications"], ["graph"], ["thread"]));
  if (device.genesis.work) {
    // Follows and friendships come from proofs, which show the event only later.
    subscribe("notified", (height) =>
      device.prover.awaitProvable(height).then(() => invalidate(["graph"]), console.warn),
    );
  }
  subscribe("notificationsRead", () => invalidate(["notifications", "unread"]));
  subscribe("preferencesChanged", () => queryClient.invalidateQueries());
  subscribe("streamOpened", () => {
    void queryClient.refetchQueries({ type: "active", predicate: ({ state }) => state.status === "error" });
    void invalidate(["notifications", "unread"], ["graph"]);
  });

  // The lists that name a post or a person load again only once that has gone or changed.
  pollWhileVisible(async () => (await rereadPosts()) && invalidate(["notifications"]));
  pollWhileVisible(async () => (await rereadPeople()) && invalidate(["notifications"], ["graph"], ["follows"]));

  let hasNewBlock = false;
  subscribe("block", () => {
    hasNewBlock = true;
  });
  setInterval(() => {
    if (!hasNewBlock || document.hidden || queryClient.isFetching({ queryKey: ["feed-head"] })) return;
    hasNewBlock = false;
    void invalidate(["feed-head"]);
  }, FEED_CHECK_INTERVAL_MS);
}

function listCachedPosts(): FeedPost[] {
  return queryClient.getQueriesData<FeedPost | null>({ queryKey: ["post"] }).flatMap(([, post]) => post ?? []);
}

function invalidate(...keys: QueryKey[]): Promise<unknown> {
  return Promise.all(
    keys.map(async (queryKey) => {
      // Invalidating alone would let a first fetch finish, whose answer may predate the event.
      await queryClient.cancelQueries({ queryKey });
      await queryClient.invalidateQueries({ queryKey });
    }),
  );
}

// Re-reads the posts and people in sight, so that deletions, takedowns and edits show within seconds.
// An element says what it shows by `data-post` or `data-person`.
import { type DescMessage, equals, type MessageShape } from "@bufbuild/protobuf";
import { isPostId } from "@vivim/client/internal/posts/verification.ts";
import { isDid } from "@vivim/client/internal/protocol/did.ts";
import { PersonProfileSchema } from "@vivim/client/protos/people_pb.js";
import { FeedPostSchema } from "@vivim/client/protos/social_pb.js";
import { people, social } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";
import { queryClient } from "../node/query-client.ts";
import { nameIfDeleted } from "../people/queries.ts";

/** As many as one call takes. */
const MAX_ITEMS = 50;

/** Updates the cached posts in sight. Returns whether one has been deleted or hidden. */
export async function rereadPosts(): Promise<boolean> {
  const ids = listInSight("post").filter(isPostId);
  if (ids.length === 0) return false;
  const askedMs = Date.now();
  const { posts } = await social.batchGetPosts({ ids, minHeight: getMinHeight() });
  const gone = ids.filter((id) => {
    const post = posts.find((one) => one.id === id) ?? null;
    return replace(["post", id], FeedPostSchema, post, askedMs) && (!post || post.isDeleted);
  });
  return gone.length > 0;
}

/** Updates the cached profiles in sight. Returns whether one has changed, as by a deletion or a takedown. */
export async function rereadPeople(): Promise<boolean> {
  const dids = listInSight("person").filter(isDid);
  if (dids.length === 0) return false;
  const askedMs = Date.now();
  const { profiles } = await people.batchGetProfiles({ dids, minHeight: getMinHeight() });
  const changed = profiles.filter((one) =>
    replace(["profile", one.did], PersonProfileSchema, nameIfDeleted(one), askedMs),
  );
  return changed.length > 0;
}

/** Lists what is within a screen's height of the viewport, the nearest first. */
function listInSight(kind: "post" | "person"): string[] {
  const placed = [...document.querySelectorAll<HTMLElement>(`[data-${kind}]`)].map((element) => {
    const { top, bottom } = element.getBoundingClientRect();
    return { id: element.dataset[kind] ?? "", distance: Math.max(0, -bottom, top - innerHeight) };
  });
  const near = placed.filter(({ distance }) => distance <= innerHeight).sort((a, b) => a.distance - b.distance);
  return [...new Set(near.map(({ id }) => id))].slice(0, MAX_ITEMS);
}

/** Returns whether it has changed the cache. An answer that was asked for later wins, and an equal one renders nothing. */
function replace<T extends DescMessage>(
  key: string[],
  schema: T,
  value: MessageShape<T> | null,
  askedMs: number,
): boolean {
  const state = queryClient.getQueryState<MessageShape<T> | null>(key);
  if (state?.data === undefined || state.fetchStatus !== "idle" || state.dataUpdatedAt >= askedMs) return false;
  if (value && state.data ? equals(schema, value, state.data) : value === state.data) return false;
  queryClient.setQueryData<unknown>(key, value);
  return true;
}

// Re-reads the posts and people in sight, so that deletions, takedowns and edits show within seconds.
// An element says what it shows by `data-post` or `data-person`.
import { type DescMessage, equals, type Message } from "@bufbuild/protobuf";
import type { GenMessage } from "@bufbuild/protobuf/codegenv2";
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
  const changed = await reread("post", listInSight("post").filter(isPostId), FeedPostSchema, async (ids) => {
    const { posts } = await social.batchGetPosts({ ids, minHeight: getMinHeight() });
    return ids.map((id) => posts.find((one) => one.id === id) ?? null);
  });
  return changed.some((post) => !post || post.isDeleted);
}

/** Updates the cached profiles in sight. Returns whether one has changed, as by a deletion or a takedown. */
export async function rereadPeople(): Promise<boolean> {
  const changed = await reread("profile", listInSight("person").filter(isDid), PersonProfileSchema, async (dids) => {
    const { profiles } = await people.batchGetProfiles({ dids, minHeight: getMinHeight() });
    return dids.map((did) => profiles.map(nameIfDeleted).find((one) => one.did === did));
  });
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

/** Caches what `read` gives for each id, unless that is undefined. Returns the values that have changed. */
async function reread<T extends Message>(
  name: string,
  ids: string[],
  schema: GenMessage<T>,
  read: (ids: string[]) => Promise<(T | null | undefined)[]>,
): Promise<(T | null)[]> {
  if (ids.length === 0) return [];
  const getState = (id: string) => queryClient.getQueryState<T | null>([name, id]);
  const counts = ids.map((id) => getState(id)?.dataUpdateCount);
  const values = await read(ids);
  return ids.flatMap((id, index) => {
    const [state, value] = [getState(id), values[index]];
    if (value === undefined || state?.data === undefined) return [];
    // Another read, as after the user's own action, may know more.
    if (state.fetchStatus !== "idle" || state.dataUpdateCount !== counts[index]) return [];
    // The cache cannot compare bytes, and would render every post again.
    if (value && state.data ? equals<DescMessage>(schema, value, state.data) : value === state.data) return [];
    queryClient.setQueryData<unknown>([name, id], value);
    return [value];
  });
}

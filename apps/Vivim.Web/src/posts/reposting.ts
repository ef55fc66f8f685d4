// Puts a repost, or its end, into the outbox.
import { ensure, fromHex } from "@vivim/client/internal/protocol/encoding.ts";
import { passesOn } from "@vivim/client/internal/transactions/reposts.ts";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { device } from "../device/device.ts";
import { enqueue } from "../outbox/outbox.ts";
import { formatPerson } from "../people/known-names.ts";

/** Passes a post on to the user's followers. */
export function enqueueRepost(post: FeedPost): Promise<void> {
  return enqueue(`Repost ${describe(post)}`, { case: "repost", value: { post: fromHex(post.id) } });
}

/** Deletes the user's repost of a post. */
export async function undoRepost(post: FeedPost): Promise<void> {
  // The node names the post to delete, and must not get another one deleted.
  ensure(await passesOn(device.prover, post.ownRepost, post.id), "that is not your repost of this post");
  return enqueue(`Undo your repost of ${describe(post)}`, {
    case: "deletePost",
    value: { post: fromHex(post.ownRepost) },
  });
}

function describe(post: FeedPost): string {
  return `a post by ${formatPerson({ did: post.author, name: post.authorName })}`;
}

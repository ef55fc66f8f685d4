// An edit may wait in the outbox for days. It must not undo what another device has saved meanwhile.
import { toHex } from "@vivim/client/internal/protocol/encoding.ts";
import { decodeBody, type Entry } from "@vivim/client/internal/transactions/entry.ts";
import type { PersonProfile } from "@vivim/client/protos/people_pb.js";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { people, social } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";

/** Names the revision of a post, for an entry's `replaces`. */
export const namePostRevision = ({ edits }: FeedPost): string => `${edits}`;

/** The same for a profile. The node gives it no number, so its content serves. */
export function nameProfileRevision({ name, about, picture, isAgent }: PersonProfile): string {
  return JSON.stringify([name, about, picture, isAgent]);
}

/** Throws if an unsigned entry would replace a revision that the user has not seen. Their next attempt then may. */
export async function checkReplaced(entry: Entry): Promise<void> {
  if (entry.replaces === undefined || entry.signed) return;
  const present = await readRevision(entry);
  if (present === undefined || present === entry.replaces) return;
  entry.replaces = present;
  throw new Error("Another device has changed this since you wrote it. Trying again replaces that change.");
}

/** It is undefined for a post that is gone, of which the chain has more to say. */
async function readRevision(entry: Entry): Promise<string | undefined> {
  const { sender, action } = decodeBody(entry);
  const minHeight = getMinHeight();
  if (action.case === "editPost") {
    const [post] = (await social.batchGetPosts({ ids: [toHex(action.value.post)], minHeight })).posts;
    return post && !post.isDeleted ? namePostRevision(post) : undefined;
  }
  const [profile] = (await people.batchGetProfiles({ dids: [sender], minHeight })).profiles;
  return profile && nameProfileRevision(profile);
}

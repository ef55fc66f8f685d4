// Uploads the texts of a journal again that the node's feeds lack, and forgets those that are no longer needed.
import { createClient } from "@connectrpc/connect";
import { People } from "../gen/vivim/v1/people_pb.js";
import { Social } from "../gen/vivim/v1/social_pb.js";
import { getReason } from "../node/errors.ts";
import { upload } from "../node/upload.ts";
import { cidOf } from "../protocol/cid.ts";
import { parsePost, parseProfile, stateKey } from "../protocol/records.ts";
import { forget, type JournalEntry } from "./journal.ts";
import type { Resender } from "./lost-actions.ts";

/** So many posts fit into one call. */
const MAX_ENTRIES = 50;
const RETENTION_MS = 30 * 86_400_000;

/** `entries` are the person's with a document, oldest first. */
export async function resendTexts(resender: Resender, entries: JournalEntry[]): Promise<void> {
  const { storage } = resender;
  await forget(storage, entries.slice(0, -MAX_ENTRIES));
  const recent = entries.slice(-MAX_ENTRIES);
  try {
    for (const entry of await listMissing(resender, recent)) await uploadAgain(resender, entry);
  } catch (error) {
    // Another person's operator gets the texts from the author's.
    if (getReason(error) !== "NOT_A_RESIDENT") throw error;
  }
  const outdated = recent.filter(({ timeMs }) => timeMs < Date.now() - RETENTION_MS);
  await forget(storage, outdated);
}

async function listMissing({ prover, storage, did }: Resender, entries: JournalEntry[]): Promise<JournalEntry[]> {
  const { anonymous } = prover.endpoint;
  const ids = entries.map(({ subject }) => subject).filter(Boolean);
  const { posts } = ids.length > 0 ? await createClient(Social, anonymous).batchGetPosts({ ids }) : { posts: [] };
  const findPost = ({ subject }: JournalEntry) => posts.find(({ id }) => id === subject);
  const deleted = entries.filter((entry) => findPost(entry)?.isDeleted);
  await forget(storage, deleted);
  const missing = entries.filter((entry) => findPost(entry)?.missing && !deleted.includes(entry));

  const profile = entries.find(({ subject }) => !subject);
  if (!profile) return missing;
  const { profiles } = await createClient(People, anonymous).batchGetProfiles({ dids: [did] });
  return profiles[0]?.isMissing ? [...missing, profile] : missing;
}

/** Another device may have replaced the text, which must then not return. */
async function uploadAgain({ prover, content, did }: Resender, { subject, document }: JournalEntry): Promise<void> {
  const { value } = await prover.prove(subject ? stateKey.post(subject) : stateKey.profile(did));
  if (!value || !document) return;
  const post = subject ? parsePost(value) : undefined;
  const file = new Blob([document]);
  const cid = await cidOf(file);
  if (post?.isDeleted || (post?.revision ?? parseProfile(value)).document !== cid) return;
  await upload(content, file, cid, { reason: post ? "post" : "profile" });
}

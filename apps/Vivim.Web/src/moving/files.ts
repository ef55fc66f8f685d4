// The files that the user takes along. It mirrors apps/Vivim.Cli/Commands/Syncing/PublishedFiles.cs, so change both.
import { ConnectError, createClient } from "@connectrpc/connect";
import { parseCursor } from "@vivim/client/internal/node/cursor.ts";
import { getReason, isRetryable } from "@vivim/client/internal/node/errors.ts";
import { backOff } from "@vivim/client/internal/node/retry.ts";
import { isPostId } from "@vivim/client/internal/posts/verification.ts";
import { NO_DOCUMENT } from "@vivim/client/internal/protocol/document.ts";
import { ensure } from "@vivim/client/internal/protocol/encoding.ts";
import {
  parsePost,
  parseProfile,
  type PostRecord,
  type Revision,
  stateKey,
} from "@vivim/client/internal/protocol/records.ts";
import { FeedKind, type ListPostsResponse, Social } from "@vivim/client/protos/social_pb.js";
import { requireSession } from "../device/device.ts";
import { anonymousTransport, content, social } from "../node/clients.ts";
import { describeError } from "../node/errors.ts";
import { prove } from "../node/facts.ts";
import { getMinHeight } from "../node/height.ts";

/** `reason` is that of the pin, and `label` tells the user what the file is. */
export type OwnFile = { cid: string; reason: string; label: string; post?: string };

/** A file that was not to be had, and why. */
export type MissingFile = OwnFile & { problem: string };

/** What a move or an export has got. `advice` says what is left for the user to do. */
export type Report = { posts: number; files: number; missing: MissingFile[]; warnings: string[]; advice: string };

/** A post as the chain proves it. */
export type ProvenPost = { id: string; record: PostRecord };

/** The posts are newest first, and the files are of the latest revisions. */
export type Published = { posts: ProvenPost[]; profile: Revision | undefined; files: Map<string, OwnFile> };

/** Learns how far the work is, from 0 to 1. */
export type OnProgress = (fraction: number) => void;

const MAX_RETRIES = 4;

/** A node makes two copies at once for one address. */
const PARALLEL_FILES = 2;

const isAbsence = (error: unknown) => ["CONTENT_UNKNOWN", "CONTENT_UNAVAILABLE"].includes(getReason(error) ?? "");

const byNewest = ({ record: { cursor: a } }: ProvenPost, { record: { cursor: b } }: ProvenPost) =>
  Number(b.height - a.height) || b.index - a.index;

/**
 * Only the author is shown the replies that others have hidden or blocked. A browser that has lost access reads as a
 * visitor.
 */
async function listOwnPosts(did: string, pageToken: string): Promise<ListPostsResponse> {
  const request = { feed: FeedKind.PROFILE, subject: did, pageToken, minHeight: getMinHeight() };
  try {
    return await social.listPosts(request);
  } catch (error) {
    if (getReason(error) !== "NOT_A_PERSON") throw error;
    return createClient(Social, anonymousTransport).listPosts(request);
  }
}

/** Proves the posts that the node lists, since the chain has no list by author. */
export async function provePublished(): Promise<Published> {
  const { did } = requireSession();
  const posts = new Map<string, ProvenPost>();
  const files = new Map<string, OwnFile>();

  function add({ document, attachments }: Revision, owner: string, post?: string): void {
    for (const cid of document === NO_DOCUMENT ? attachments : [document, ...attachments]) {
      const label = `${cid === document ? "Text" : "Attachment"} of ${owner}`;
      files.set(cid, { cid, label, post, reason: post ? "post" : "profile" });
    }
  }

  async function addPost({ id, cursor }: { id: string; cursor: string }): Promise<void> {
    ensure(isPostId(id), "a post's id is malformed");
    const { value } = await persist(() => prove(stateKey.post(id), parseCursor(cursor).height));
    ensure(value, "the chain lacks a listed post");
    const record = parsePost(value);
    if (record.isDeleted || record.author !== did) return;
    add(record.revision, "a post", id);
    posts.set(id, { id, record });
  }

  for await (const page of readPages((pageToken) => listOwnPosts(did, pageToken))) {
    await Promise.all(page.posts.map(addPost));
  }
  const { value } = await persist(() => prove(stateKey.profile(did)));
  const profile = value ? parseProfile(value) : undefined;
  if (profile) add(profile, "your profile");
  return { posts: [...posts.values()].sort(byNewest), profile, files };
}

/** Lists the reasons of the user's pins at this operator, by CID. */
export async function listPins(): Promise<Map<string, string>> {
  const reasons = new Map<string, string>();
  for await (const { pins } of readPages((pageToken) => content.listPins({ pageToken }))) {
    for (const { cid, reason } of pins) reasons.set(cid, reason);
  }
  return reasons;
}

/** Whether the user has a profile that they have not pinned at this operator. */
export async function isProfileElsewhere(): Promise<boolean> {
  const { value } = await prove(stateKey.profile(requireSession().did));
  return value !== null && !(await listPins()).has(parseProfile(value).document);
}

/** Returns the files for which `take` has failed. Only a node that cannot be reached ends the work. */
export async function takeEach(
  files: OwnFile[],
  take: (file: OwnFile) => Promise<void>,
  onProgress: OnProgress,
): Promise<MissingFile[]> {
  const missing: MissingFile[] = [];
  const waiting = files.values();
  let done = 0;
  let outage: ConnectError | undefined;

  async function work(): Promise<void> {
    for (const file of waiting) {
      if (outage) return;
      try {
        await persist(() => take(file));
      } catch (error) {
        if (error instanceof ConnectError && !getReason(error) && !(await isReachable())) outage = error;
        missing.push({ ...file, problem: isAbsence(error) ? "No connected node has it." : describeError(error) });
      }
      onProgress(++done / files.length);
    }
  }

  await Promise.all(Array.from({ length: PARALLEL_FILES }, work));
  if (outage) throw outage;
  return missing;
}

/** Tells an outage from one file that times out. */
function isReachable(): Promise<boolean> {
  return content.listUploadSessions({}).then(
    () => true,
    () => false,
  );
}

/** Outlasts a busy node, but does not wait for an operator that is gone. */
export async function persist<T>(call: () => Promise<T>): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await call();
    } catch (error) {
      if (attempt === MAX_RETRIES || !isRetryable(error) || isAbsence(error)) throw error;
      await backOff(attempt);
    }
  }
}

/** Reads a list whole, and refuses a node that never ends it. */
export async function* readPages<T extends { nextPageToken: string }>(
  read: (token: string) => Promise<T>,
): AsyncGenerator<T> {
  const seen = new Set<string>();
  let token = "";
  do {
    ensure(!seen.has(token), "a list repeats a page");
    seen.add(token);
    const page = await persist(() => read(token));
    yield page;
    token = page.nextPageToken;
  } while (token);
}

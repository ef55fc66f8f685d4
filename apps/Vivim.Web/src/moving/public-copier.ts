// Copies the user's posts, profile and follows. The texts come from the files that the chain proves.
import {
  type DocumentFields,
  type DocumentKind,
  EMPTY_FIELDS,
  MAX_DOCUMENT_BYTES,
  NO_DOCUMENT,
  parseDocument,
} from "@vivim/client/internal/protocol/document.ts";
import { Invalid } from "@vivim/client/internal/protocol/encoding.ts";
import type { Revision } from "@vivim/client/internal/protocol/records.ts";
import { requireSession } from "../device/device.ts";
import { graph } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";
import { joinWarning } from "../posts/content-warning.ts";
import { type CopiedFile, type CopiedPeople, type CopiedPost, formatTime } from "./copy.ts";
import type { FileCopier } from "./file-copier.ts";
import { type Published, readPages } from "./files.ts";
import { type PersonNames, publicPeople } from "./person-names.ts";

const FOLLOWS_PER_PAGE = 1_000;

/** Copies the posts, newest first. */
export async function copyPosts({ posts }: Published, files: FileCopier): Promise<CopiedPost[]> {
  const copies: CopiedPost[] = [];
  for (const { id, record } of posts) {
    const time = formatTime(record.timeMs);
    const start = `media/${time.slice(0, 10)}`;
    const { document, copied } = await copyRevision(record.revision, "post", start, files);
    const text = document ? joinWarning({ warning: document.warning, body: document.text }) : null;
    const links = { replyTo: record.parent?.id ?? null, quote: record.quote?.id ?? null };
    copies.push({ id, time, text, files: copied, ...links });
  }
  return copies;
}

/** Copies the profile, and names those whom the user follows, is followed by, or is a friend of. */
export async function copyPeople(published: Published, files: FileCopier, names: PersonNames): Promise<CopiedPeople> {
  const { did } = requireSession();
  const minHeight = getMinHeight();
  const request = { did, pageSize: FOLLOWS_PER_PAGE, minHeight };
  const following = await listPersons(
    (pageToken) => graph.listFollowing({ ...request, pageToken }),
    (page) => page.following,
  );
  const followers = await listPersons(
    (pageToken) => graph.listFollowers({ ...request, pageToken }),
    (page) => page.followers,
  );
  const friends = await listPersons(
    (pageToken) => publicPeople.listFriends({ did, minHeight, pageToken }),
    (page) => page.profiles,
  );
  await names.load([...following, ...followers, ...friends]);

  const profile = published.profile && (await copyRevision(published.profile, "profile", "media/profile", files));
  const { name, text: about } = profile?.document ?? EMPTY_FIELDS;
  const describe = (person: string) => names.describe(person);
  return {
    profile: { did, name, about, files: profile?.copied ?? [] },
    following: following.map(describe),
    followers: followers.map(describe),
    friends: friends.map(describe),
  };
}

async function listPersons<Page extends { nextPageToken: string }>(
  read: (token: string) => Promise<Page>,
  select: (page: Page) => { did: string }[],
): Promise<string[]> {
  const persons: string[] = [];
  for await (const page of readPages(read)) persons.push(...select(page).map(({ did }) => did));
  return persons;
}

async function copyRevision(
  revision: Revision,
  kind: DocumentKind,
  start: string,
  copier: FileCopier,
): Promise<{ document?: DocumentFields; copied: CopiedFile[] }> {
  const document = await openDocument(revision, kind, copier);
  const files: CopiedFile[] = [];
  for (const [number, cid] of revision.attachments.entries()) {
    const { mediaType = "application/octet-stream", alt = "" } = document?.captions[number] ?? {};
    files.push(await copier.copy({ cid, mediaType, name: "", alt }, start));
  }
  return { document, copied: files };
}

/** The chain takes any CID, so a revision may name a file that is no document, or another's. */
async function openDocument(
  revision: Revision,
  kind: DocumentKind,
  files: FileCopier,
): Promise<DocumentFields | undefined> {
  if (revision.document === NO_DOCUMENT) return EMPTY_FIELDS;
  const bytes = await files.read(revision.document, MAX_DOCUMENT_BYTES);
  try {
    const document = bytes && parseDocument(bytes, kind);
    return document?.author === requireSession().did && document.nonce === revision.nonce ? document : undefined;
  } catch (error) {
    if (!(error instanceof Invalid)) throw error;
    return undefined;
  }
}

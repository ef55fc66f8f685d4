// Writes the folder of docs/spec/export.md as a zip file.
import { create, toBinary } from "@bufbuild/protobuf";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { MAX_FILE_BYTES } from "@vivim/client/internal/messages/attachments.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { hasLockedArchive } from "@vivim/client/internal/messages/history.ts";
import { syncPreferences } from "@vivim/client/internal/messages/preference-copy.ts";
import { collectHistory } from "@vivim/client/internal/messages/transfer/collect.ts";
import type { History } from "@vivim/client/internal/messages/transfer/format.ts";
import { sealHistory } from "@vivim/client/internal/messages/transfer/history-file.ts";
import { FileTooLarge } from "@vivim/client/internal/node/download.ts";
import { getReason } from "@vivim/client/internal/node/errors.ts";
import { sha256, toHex, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { SignedOperationSchema } from "@vivim/client/protos/sync_pb.js";
import { device, requireSession } from "../device/device.ts";
import { getMessageDevice, readChainKeys } from "../messages/device.ts";
import { download } from "../node/files.ts";
import { requestSync } from "../sync/background.ts";
import { openReplica, readStatus } from "../sync/replica.ts";
import { saveFile } from "../ui/save-file.ts";
import { CopyNames } from "./copy-names.ts";
import { type AccountCopy, formatTime } from "./copy.ts";
import { type Copying, FileCopier } from "./file-copier.ts";
import {
  listPins,
  type MissingFile,
  type OnProgress,
  type OwnFile,
  provePublished,
  type Published,
  type Report,
  takeEach,
} from "./files.ts";
import { copyConversations, listAttachments, readMessages } from "./message-copier.ts";
import { copyNotes, copyThreads } from "./note-copier.ts";
import { renderPages } from "./pages.ts";
import { PersonNames } from "./person-names.ts";
import { copyPeople, copyPosts } from "./public-copier.ts";
import { FOLDER, TOO_LARGE, ZippedFolder } from "./zip.ts";

/** `withPrivate` has an export write messages and notes unencrypted too. */
export type ExportInput = { withPrivate?: boolean };

const FORMAT = 1;

/** Half of a zip file's room, since each file may have a named copy. */
const MAX_TOTAL_BYTES = 2_000_000_000;

/** The reason with which an operator keeps the file of somebody else's message. */
const RECEIVED = "received attachment";

const SIGNED_OUT =
  "what has come since this browser lost access to your account. It also has no files of messages, which your new " +
  "operator fetches while this one runs";

/** Saves the account as a download, to read and to import. It changes nothing at the operator but for a sync. */
export async function exportAccount(onProgress: OnProgress, { withPrivate }: ExportInput): Promise<Report> {
  await requestSync();
  const pins = await unlessSignedOut(listPins());
  const hasAccess = (await unlessSignedOut(syncPreferences(getMessageDevice()))) !== undefined;
  const lacks = hasAccess ? await listLacks() : [SIGNED_OUT];
  const published = await provePublished();
  const history = await collectHistory(getMessageDevice());
  const messages = withPrivate ? await readMessages(history) : undefined;
  const wanted = new Map(published.files);
  for (const cid of hasAccess && messages ? listAttachments(history, messages) : []) {
    if (!wanted.has(cid)) wanted.set(cid, { cid, label: "File of a message", reason: RECEIVED });
  }
  for (const [cid, reason] of pins ?? []) wanted.set(cid, { cid, label: "Pinned file", ...wanted.get(cid), reason });

  const copying: Copying = { folder: new ZippedFolder(), stored: new Map(), names: new CopyNames(), lacks };
  const { folder, stored } = copying;
  const missing = await storeFiles([...wanted.values()], copying, onProgress);
  const copy = await copyAccount(published, history, messages, copying);
  addCopy(folder, { ...copy, lacks: [...lacks, ...missing.map(describeMissing)] });

  const logs = await encodeLogs();
  const manifest = {
    format: FORMAT,
    person: requireSession().did,
    genesis: device.genesis.hash,
    posts: published.posts.map(({ id }) => id),
    files: [...wanted.values()]
      .filter(({ cid }) => stored.has(cid))
      .map(({ cid, reason }) => ({ cid, reason, isPublished: published.files.has(cid) })),
    preferences: history.preferences
      .filter(({ value }) => value)
      .map(({ kind, name, value }) => ({ kind: nameKind(kind), name, value })),
    logs: toHex(sha256(logs)),
  };
  folder.add("history.bin", await sealHistory(getMessageDevice(), readChainKeys(), history));
  folder.add("logs.bin", logs);
  folder.add("account.json", encodeJson(manifest));
  saveFile(folder.finish(), `${FOLDER}.zip`);
  return {
    posts: published.posts.length,
    files: stored.size,
    missing,
    warnings: lacks.map((lack) => `It lacks ${lack.replace(/\.$/, "")}.`),
    advice: "To read it, unpack the zip file and open index.html.",
  };
}

const nameKind = (kind: PreferenceKind) => PreferenceKind[kind].toLowerCase().replaceAll("_", "-");
const encodeJson = (value: unknown) => utf8(JSON.stringify(value, null, 2));

const describeMissing = ({ cid, label, post, problem }: MissingFile) =>
  `${cid}, ${label.toLowerCase()}${post ? ` (${post})` : ""}: ${problem}`;

/** A recovery at the new operator signs this browser out, and it may have the only copy of the history. */
function unlessSignedOut<T>(call: Promise<T>): Promise<T | undefined> {
  return call.catch((error: unknown) => {
    if (getReason(error) !== "NOT_A_PERSON") throw error;
    return undefined;
  });
}

/** An operator that no longer takes the user's changes must not keep them from leaving. */
async function listLacks(): Promise<string[]> {
  const { failure, locked } = await readStatus();
  const lacks: string[] = [];
  if (failure)
    lacks.push(`the messages and drafts that this browser does not have, since the sync has failed: ${failure}`);
  if (locked > 0) lacks.push("the keys of some drafts and bookmarks, which this browser does not have");
  if (await hasLockedArchive(getMessageDevice())) lacks.push("the archived messages that this browser has no key for");
  return lacks;
}

function storeFiles(wanted: OwnFile[], { folder, stored }: Copying, onProgress: OnProgress): Promise<MissingFile[]> {
  let room = MAX_TOTAL_BYTES;

  async function store({ cid }: OwnFile): Promise<void> {
    // Only a real CID passes the download's check, so the node cannot choose a path.
    const file = await download(cid, Math.min(room, MAX_FILE_BYTES)).catch((error: unknown) => {
      throw error instanceof FileTooLarge ? new Error(TOO_LARGE) : error;
    });
    room -= file.size;
    await folder.addFile(`files/${cid}`, file);
    stored.set(cid, file);
  }

  return takeEach(wanted, store, onProgress);
}

/** `messages` is undefined unless the user has asked for those and for the notes. */
async function copyAccount(
  published: Published,
  history: History,
  messages: Message[] | undefined,
  copying: Copying,
): Promise<Omit<AccountCopy, "lacks">> {
  const files = new FileCopier(copying);
  const people = new PersonNames();
  const copy = {
    time: formatTime(Date.now()),
    people: await copyPeople(published, files, people),
    posts: await copyPosts(published, files),
  };
  if (!messages) return { ...copy, conversations: null, notes: null };
  const { did, name } = copy.people.profile;
  const conversations = await copyConversations(history, messages, { files, people, names: copying.names });
  conversations.push(...(await copyThreads({ did, name }, copying)));
  return { ...copy, conversations, notes: await copyNotes(copying) };
}

function addCopy(folder: ZippedFolder, copy: AccountCopy): void {
  for (const [path, page] of renderPages(copy)) folder.add(path, utf8(page));
  folder.add("posts.json", encodeJson(copy.posts));
  folder.add("people.json", encodeJson(copy.people));
  if (copy.conversations) folder.add("messages.json", encodeJson(copy.conversations));
  if (copy.notes) folder.add("notes.json", encodeJson(copy.notes));
}

/** An ExportedLogs. The history has the keys that open it. */
async function encodeLogs(): Promise<Uint8Array> {
  const writer = new BinaryWriter();
  for (const signed of await (await openReplica()).getAll("operations")) {
    writer
      .tag(2, WireType.LengthDelimited)
      .bytes(toBinary(SignedOperationSchema, create(SignedOperationSchema, signed)));
  }
  return writer.finish();
}

// Writes the folder of docs/spec/sync.md#an-account-export as a zip file.
import { create, toBinary } from "@bufbuild/protobuf";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { MAX_FILE_BYTES } from "@vivim/client/internal/messages/attachments.ts";
import { syncPreferences } from "@vivim/client/internal/messages/preference-copy.ts";
import { collectHistory } from "@vivim/client/internal/messages/transfer/collect.ts";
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
import { listBookmarks } from "../sync/bookmarks.ts";
import { listValues } from "../sync/register.ts";
import { listEntries, openReplica, readStatus } from "../sync/replica.ts";
import { saveFile } from "../ui/save-file.ts";
import { listPins, type OnProgress, type OwnFile, provePublished, type Report, takeEach } from "./files.ts";
import { FOLDER, ZippedFolder } from "./zip.ts";

const FORMAT = 1;

// Without ZIP64, a file ends at 65,535 entries and 4 GiB.
const MAX_FILES = 65_000;
const MAX_TOTAL_BYTES = 2_000_000_000;

const TOO_LARGE = "It does not fit into a browser's export. Use “vivim account export”.";

const SIGNED_OUT =
  "This browser has lost access to your account. The export has its messages, drafts and bookmarks up to then, and no " +
  "files of messages. Your new operator fetches those while this one runs.";

const INSTRUCTIONS = `This is the export of a VIVIM account.
Only history.bin, logs.bin and the attachments of messages are encrypted.
Not included: signing keys, unsent and expiring messages, threads with your assistant, and grants.

To bring it to another operator, sign in to its app by your recovery code.
In Settings, choose the zip file under "Move to this operator".

The command line takes all but the messages and circles. With your recovery code in the file CODE:
  vivim id recover NAME --recovery CODE --node ADDRESS
  vivim account import ${FOLDER} --key NAME --node ADDRESS
The first command signs out all your devices. Skip it if the command line has your signing key.

The keys of logs.bin are at your old operator. If it still runs, give the first command its address.
Otherwise the import cannot open your drafts and bookmarks. notes.json has them as text.`;

/** Saves what only the user's operator has as a download. It changes nothing there but for a sync. */
export async function exportAccount(onProgress: OnProgress): Promise<Report> {
  await requestSync();
  const pins = await unlessSignedOut(listPins());
  const hasAccess = (await unlessSignedOut(syncPreferences(getMessageDevice()))) !== undefined;
  const warning = hasAccess ? await describeReplica() : SIGNED_OUT;
  const published = await provePublished();
  const history = await collectHistory(getMessageDevice());
  const preferences = history.preferences.filter(({ value }) => value);
  const wanted = new Map(published.files);
  for (const [cid, reason] of pins ?? []) wanted.set(cid, { cid, label: "Pinned file", ...wanted.get(cid), reason });

  const folder = new ZippedFolder();
  const files: { cid: string; reason: string; isPublished: boolean }[] = [];
  let room = MAX_TOTAL_BYTES;

  async function addFile({ cid, reason }: OwnFile): Promise<void> {
    if (files.length >= MAX_FILES) throw new Error(TOO_LARGE);
    // Only a real CID passes the download's check, so the node cannot choose a path.
    const file = await download(cid, Math.min(room, MAX_FILE_BYTES)).catch((error: unknown) => {
      throw error instanceof FileTooLarge ? new Error(TOO_LARGE) : error;
    });
    room -= file.size;
    folder.add(`files/${cid}`, new Uint8Array(await file.arrayBuffer()));
    files.push({ cid, reason, isPublished: published.files.has(cid) });
  }

  const missing = await takeEach([...wanted.values()], addFile, onProgress);
  const report = { posts: published.posts.length, files: files.length, missing, warning };
  const logs = await encodeLogs();
  const manifest = {
    format: FORMAT,
    person: requireSession().did,
    genesis: device.genesis.hash,
    posts: published.posts,
    files,
    preferences: preferences.map(({ kind, name, value }) => ({ kind: nameKind(kind), name, value })),
    logs: toHex(sha256(logs)),
  };
  folder.add("README.txt", utf8(writeReadme(report)));
  folder.add("notes.json", encodeJson(await readNotes()));
  folder.add("history.bin", await sealHistory(getMessageDevice(), readChainKeys(), history));
  folder.add("logs.bin", logs);
  folder.add("account.json", encodeJson(manifest));
  saveFile(folder.finish(), `${FOLDER}.zip`);
  return report;
}

const nameKind = (kind: PreferenceKind) => PreferenceKind[kind].toLowerCase().replaceAll("_", "-");
const encodeJson = (value: unknown) => utf8(JSON.stringify(value, null, 2));

/** A recovery at the new operator signs this browser out, and it may have the only copy of the history. */
function unlessSignedOut<T>(call: Promise<T>): Promise<T | undefined> {
  return call.catch((error: unknown) => {
    if (getReason(error) !== "NOT_A_PERSON") throw error;
    return undefined;
  });
}

/** An operator that no longer takes the user's changes must not keep them from leaving. */
async function describeReplica(): Promise<string | undefined> {
  const { failure, locked } = await readStatus();
  if (failure)
    return `The export has only this browser's messages, drafts and bookmarks, since the sync has failed. ${failure}`;
  return locked > 0 ? "notes.json lacks the drafts and bookmarks that this browser has no key for." : undefined;
}

/** An ExportedLogs without `keys`. They would open only with this browser's key, so they are in the history. */
async function encodeLogs(): Promise<Uint8Array> {
  const writer = new BinaryWriter();
  for (const signed of await (await openReplica()).getAll("operations")) {
    writer
      .tag(2, WireType.LengthDelimited)
      .bytes(toBinary(SignedOperationSchema, create(SignedOperationSchema, signed)));
  }
  return writer.finish();
}

async function readNotes(): Promise<unknown> {
  const drafts = [...(await listEntries("drafts"))].flatMap(([name, entry]) =>
    listValues(entry).map((text) => ({ name, text })),
  );
  return { drafts, bookmarks: await listBookmarks() };
}

function writeReadme({ missing, warning }: Report): string {
  const lines = missing.map(
    ({ cid, label, post, problem }) => `${cid}  ${label}${post ? ` (${post})` : ""}: ${problem}`,
  );
  return [INSTRUCTIONS, ...(warning ? [warning] : []), "", `Missing files: ${missing.length}`, ...lines, ""].join("\n");
}

// Opens an export. It changes nothing, so a wrong file or a typing error stops a move before it begins.
// Each part is verified by itself, so a bad one costs only what it holds. It mirrors Vivim.Cli's OpenedExport.cs.
import { create, fromBinary } from "@bufbuild/protobuf";
import { BinaryReader } from "@bufbuild/protobuf/wire";
import { ConnectError } from "@connectrpc/connect";
import type { History } from "@vivim/client/internal/messages/transfer/format.ts";
import { openHistory } from "@vivim/client/internal/messages/transfer/history-file.ts";
import { cidOf } from "@vivim/client/internal/protocol/cid.ts";
import { sha256, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import { parseCode } from "@vivim/client/internal/protocol/recovery.ts";
import { type Preference, PreferenceKind, PreferenceSchema } from "@vivim/client/protos/social_pb.js";
import { SignedOperationSchema } from "@vivim/client/protos/sync_pb.js";
import * as z from "zod/mini";
import { device, requireSession } from "../device/device.ts";
import { getMessageDevice, readChainKeys } from "../messages/device.ts";
import { describeError } from "../node/errors.ts";
import { getNowMs } from "../sync/logs.ts";
import { type Signed, verifyBatch } from "../sync/operation.ts";
import { type ChosenExport, type ExportFiles, findExport, NO_EXPORT } from "./export-files.ts";

/** What the user has chosen and typed. */
export type ExportSource = { chosen: ChosenExport; recoveryCode: string };

/** The parts of an export that are intact and the user's. `problems` has a sentence for each other part. */
export type Imported = {
  history: History | undefined;
  operations: Signed[];
  pins: Manifest["files"];
  /** Those that the history lacks. */
  preferences: Preference[];
  problems: string[];
  /** Returns a file only if its bytes are those of its CID. */
  findFile: (cid: string) => Promise<Blob | undefined>;
};

type Manifest = z.output<typeof ManifestSchema>;

/** `hasKeyBox` tells a file of the command line of 0.2.0, whose exports had no history. */
type Logs = { operations: Signed[]; hasKeyBox: boolean };

const FORMAT = 1;
const MAX_MANIFEST_BYTES = 256 * 2 ** 20;
const MAX_PART_BYTES = 1_200 * 2 ** 20;
const OPERATIONS_FIELD = 2;

const ManifestSchema = z.object({
  person: z.string(),
  genesis: z.string(),
  files: z.array(z.object({ cid: z.string(), reason: z.string(), isPublished: z.boolean() })),
  preferences: z.array(z.object({ kind: z.string(), name: z.string(), value: z.string() })),
  logs: z.string(),
});

const WITHOUT_MANIFEST =
  "The export's account.json is missing or damaged, so files that you have only pinned stay behind.";
const WITHOUT_LOGS = "The export's logs.bin is missing or damaged, so its drafts and bookmarks stay behind.";
const WITHOUT_HISTORY = "The export's messages and circles stay behind, with the keys of its drafts and bookmarks.";
const FROM_OLD_COMMAND_LINE =
  "An older command line has made this export, so it has no messages. Its drafts and bookmarks open only if this " +
  "operator has your archive.";

/** Throws a sentence for the user unless the export is theirs. */
export async function openExport({ chosen, recoveryCode }: ExportSource): Promise<Imported> {
  if (recoveryCode.trim() && !parseCode(recoveryCode)) throw new Error("The recovery code has a typing error.");
  const files = await findExport(chosen);
  const problems: string[] = [];
  const manifest = await readManifest(files);
  if (!manifest) problems.push(WITHOUT_MANIFEST);
  const logs = await readLogs(files, manifest).catch(() => void problems.push(WITHOUT_LOGS));
  const history = await readHistory(files, recoveryCode).catch((error: unknown) => {
    if (error instanceof ConnectError) throw error;
    problems.push(logs?.hasKeyBox ? FROM_OLD_COMMAND_LINE : `${WITHOUT_HISTORY} ${describeError(error)}`);
    return undefined;
  });
  const operations = logs?.operations ?? [];
  if (!manifest && !history && operations.length === 0) throw new Error(NO_EXPORT);
  return {
    history,
    operations,
    pins: manifest?.files ?? [],
    preferences: listUntimed(manifest, history, !history && !logs?.hasKeyBox),
    problems,
    async findFile(cid) {
      const file = await files(`files/${cid}`);
      return file && (await cidOf(file).catch(() => undefined)) === cid ? file : undefined;
    },
  };
}

/** Returns undefined if it is missing or damaged. */
async function readManifest(files: ExportFiles): Promise<Manifest | undefined> {
  const json = await read(files, "account.json", MAX_MANIFEST_BYTES)
    .then((bytes): unknown => JSON.parse(new TextDecoder().decode(bytes)))
    .catch(() => undefined);
  const format = z.object({ format: z.number() }).safeParse(json).data?.format ?? FORMAT;
  if (format !== FORMAT) throw new Error("This export needs a newer app. Ask this operator to upgrade.");
  const manifest = ManifestSchema.safeParse(json).data;
  if (manifest && (manifest.person !== requireSession().did || manifest.genesis !== device.genesis.hash)) {
    throw new Error("This is the export of another account or chain.");
  }
  return manifest;
}

async function readLogs(files: ExportFiles, manifest: Manifest | undefined): Promise<Logs> {
  const bytes = await read(files, "logs.bin");
  if (manifest && toHex(sha256(bytes)) !== manifest.logs) throw new Error("Its hash is not the one in account.json.");
  const logs: Logs = { operations: [], hasKeyBox: false };
  for (const reader = new BinaryReader(bytes); reader.pos < reader.len;) {
    const [field] = reader.tag();
    const value = reader.bytes();
    if (field === OPERATIONS_FIELD) logs.operations.push(fromBinary(SignedOperationSchema, value));
    else logs.hasKeyBox = true;
  }
  // Without a hash, only the signatures tell whose they are.
  const owner = { person: requireSession().did, chainId: device.genesis.chainId };
  if (!manifest) await verifyBatch(logs.operations, owner, getNowMs());
  return logs;
}

async function readHistory(files: ExportFiles, recoveryCode: string): Promise<History> {
  return openHistory(getMessageDevice(), readChainKeys(), await read(files, "history.bin"), recoveryCode);
}

/**
 * The history has each preference's time, so that an old export undoes no later change. The others count as new.
 * If the times are locked or lost, the earliest time lets a preference only fill a gap.
 */
function listUntimed(manifest: Manifest | undefined, history: History | undefined, lacksTimes: boolean): Preference[] {
  const timed = new Set(history?.preferences.map(({ kind, name }) => `${kind} ${name}`));
  const changedMs = lacksTimes ? 1n : BigInt(Math.floor(getNowMs()));
  return (manifest?.preferences ?? []).flatMap(({ kind: kindName, name, value }) => {
    const kind = PreferenceKind[kindName.toUpperCase().replaceAll("-", "_") as keyof typeof PreferenceKind];
    return typeof kind === "number" && !timed.has(`${kind} ${name}`)
      ? create(PreferenceSchema, { kind, name, value, changedMs })
      : [];
  });
}

async function read(files: ExportFiles, path: string, maxBytes = MAX_PART_BYTES): Promise<Uint8Array> {
  const file = await files(path);
  if (!file || file.size > maxBytes) throw new Error(`Its ${path} is missing, damaged or too large.`);
  return new Uint8Array(await file.arrayBuffer());
}

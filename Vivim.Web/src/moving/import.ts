// Opens a browser's export. It changes nothing, so a wrong file or code stops a move before it begins.
import { fromBinary } from "@bufbuild/protobuf";
import { BinaryReader } from "@bufbuild/protobuf/wire";
import type { History } from "@vivim/client/internal/messages/transfer/format.ts";
import { openHistory } from "@vivim/client/internal/messages/transfer/history-file.ts";
import { sha256, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import { SignedOperationSchema } from "@vivim/client/protos/sync_pb.js";
import * as z from "zod/mini";
import { device, requireSession } from "../device/device.ts";
import { getMessageDevice, readChainKeys } from "../messages/device.ts";
import type { Signed } from "../sync/operation.ts";
import { listZipped } from "./zip.ts";

/** What the user has chosen and typed. */
export type ExportSource = { zip: Blob; recoveryCode: string };

/** An opened export. Its files are not yet checked against their CIDs. */
export type Imported = {
  history: History;
  operations: Signed[];
  pins: z.output<typeof ManifestSchema>["files"];
  findFile: (cid: string) => Blob | undefined;
};

const ManifestSchema = z.object({
  format: z.literal(1),
  person: z.string(),
  genesis: z.string(),
  files: z.array(z.object({ cid: z.string(), reason: z.string(), isPublished: z.boolean() })),
  logs: z.string(),
});

/** Throws a sentence for the user unless the export is theirs, and opens. */
export async function openExport({ zip, recoveryCode }: ExportSource): Promise<Imported> {
  const files = await listZipped(zip).catch(throwDamaged);
  const find = (path: string) => files.get(path) ?? throwDamaged();
  const read = async (path: string) => new Uint8Array(await find(path).arrayBuffer());
  const manifest = await readManifest(find("account.json")).catch(throwDamaged);
  if (manifest.person !== requireSession().did || manifest.genesis !== device.genesis.hash) {
    throw new Error("This is the export of another account or chain.");
  }
  const logs = await read("logs.bin");
  if (toHex(sha256(logs)) !== manifest.logs) throwDamaged();
  return {
    history: await openHistory(getMessageDevice(), readChainKeys(), await read("history.bin"), recoveryCode),
    operations: [...decodeLogs(logs)],
    pins: manifest.files,
    findFile: (cid) => files.get(`files/${cid}`),
  };
}

async function readManifest(file: Blob): Promise<z.output<typeof ManifestSchema>> {
  return ManifestSchema.parse(JSON.parse(await file.text()));
}

/** A browser writes no field but the operations. */
function* decodeLogs(logs: Uint8Array): Generator<Signed> {
  for (const reader = new BinaryReader(logs); reader.pos < reader.len;) {
    reader.tag();
    yield fromBinary(SignedOperationSchema, reader.bytes());
  }
}

function throwDamaged(cause?: unknown): never {
  throw new Error("This file is damaged, or no export of this app. Choose the zip file as it was downloaded.", {
    cause,
  });
}

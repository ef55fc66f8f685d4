// Files by their CIDs: docs/spec/content.md. The page hashes every file itself, both ways.
import { Code, ConnectError } from "@connectrpc/connect";
import crc32c from "crc-32/crc32c.js";
import { publish } from "../device/tabs.ts";
import { cidOf } from "../protocol/cid.ts";
import { type Document, MAX_DOCUMENT_BYTES, parseDocument } from "../protocol/document.ts";
import { ensure } from "../protocol/encoding.ts";
import type { Revision } from "../protocol/records.ts";
import { t } from "../strings.ts";
import { authorization, CALL_TIMEOUT_MS, content } from "./clients.ts";
import { copyOr } from "./copies.ts";

const PART_BYTES = 256 * 1024;

type Watcher = { signal?: AbortSignal; report?: (share: number) => void };

/** No node has sent the file, or the file is larger than the page wants. */
export class FileMissing extends Error {
  override message = t.problem.fileMissing;
}

/** Sends the parts that the node lacks, and has the file pinned. The CID names the session, so a new attempt resumes it. */
export async function upload(file: Blob, cid: string, reason: string, signal?: AbortSignal): Promise<void> {
  const { sessionId, ...session } = await content.createUploadSession({ size: BigInt(file.size), key: cid, reason });
  signal?.addEventListener("abort", () => content.abortUpload({ sessionId }).catch(console.warn));
  for (let offset = session.cid ? file.size : Number(session.offset); offset < file.size; offset += PART_BYTES) {
    const data = new Uint8Array(await file.slice(offset, offset + PART_BYTES).arrayBuffer());
    await content.uploadChunk({ sessionId, offset: BigInt(offset), data, crc32c: crc32c.buf(data) >>> 0 }, { signal });
    publish("uploaded", { cid, share: (offset + data.length) / file.size });
  }
  ensure((await content.completeUpload({ sessionId })).cid === cid, "the node has stored other bytes than the page has sent");
}

/** The blob has no type, so a browser never runs it. Throws Invalid if the bytes have another CID. */
export const download = (cid: string, maxBytes: number, watcher: Watcher = {}): Promise<Blob> =>
  copyOr(`file ${cid}`, async () => {
    ensure(/^b[a-z2-7]{58}$/.test(cid), "a file's name is no CID");
    const file = await receive(cid, maxBytes, watcher).catch((error) => {
      throw error instanceof FileMissing ? error : ConnectError.from(error, Code.Unavailable);
    });
    ensure((await cidOf(file)) === cid, "the node has sent other bytes than the file's CID names");
    return file;
  });

/** Throws Invalid for a document that a reader must ignore. */
export async function readDocument(author: string, revision: Revision): Promise<Document> {
  const document = parseDocument(new Uint8Array(await (await download(revision.document, MAX_DOCUMENT_BYTES)).arrayBuffer()));
  const fits = document.author === author && document.nonce === revision.nonce && document.captions.length === revision.attachments.length;
  ensure(fits, "the document belongs to another post");
  return document;
}

async function receive(cid: string, maxBytes: number, { signal, report }: Watcher): Promise<Blob> {
  const stop = new AbortController();
  signal?.addEventListener("abort", () => stop.abort());
  const parts: Uint8Array<ArrayBuffer>[] = [];
  let [bytes, bytesAtLastLook] = [0, 0];
  const watchdog = setInterval(() => (bytes === bytesAtLastLook ? stop.abort() : (bytesAtLastLook = bytes)), CALL_TIMEOUT_MS);
  try {
    // The browser's cache would keep wrong bytes for a year.
    const answer = await fetch(`/v1/files/${cid}`, { headers: await authorization(), signal: stop.signal, cache: "no-store" });
    const size = Number(answer.headers.get("content-length"));
    const isPassing = [429, 502, 503, 504].includes(answer.status) && !(await answer.text()).includes("CONTENT_UNAVAILABLE");
    if (isPassing) throw new ConnectError(`HTTP ${answer.status}`, Code.Unavailable);
    if (!answer.ok || size > maxBytes) throw new FileMissing();
    for (const reader = answer.body!.getReader(); ; ) {
      const { value } = await reader.read();
      if (!value) return new Blob(parts);
      if ((bytes += value.length) > maxBytes) throw new FileMissing();
      parts.push(value);
      report?.(bytes / size);
    }
  } finally {
    clearInterval(watchdog);
    stop.abort();
  }
}

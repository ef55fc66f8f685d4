// Resumable uploads: docs/spec/content.md.
import crc32c from "crc-32/crc32c.js";
import { publish } from "../device/tabs.ts";
import { ensure } from "../protocol/encoding.ts";
import { content } from "./clients.ts";

const PART_BYTES = 256 * 1024;

/** Sends the parts that the node lacks, and has the file pinned. The CID names the upload, so a retry resumes it. */
export async function upload(file: Blob, cid: string, reason: string, signal?: AbortSignal): Promise<void> {
  const session = await content.createUploadSession({ size: BigInt(file.size), key: cid, reason });
  const { sessionId } = session;
  signal?.addEventListener("abort", () => void content.abortUpload({ sessionId }).catch(console.warn));
  for (let offset = session.cid ? file.size : Number(session.offset); offset < file.size; offset += PART_BYTES) {
    const data = new Uint8Array(await file.slice(offset, offset + PART_BYTES).arrayBuffer());
    await content.uploadChunk({ sessionId, offset: BigInt(offset), data, crc32c: crc32c.buf(data) >>> 0 }, { signal });
    publish("uploadProgress", { cid, fraction: (offset + data.length) / file.size });
  }
  const stored = await content.completeUpload({ sessionId });
  ensure(stored.cid === cid, "the stored file differs from the uploaded one");
}

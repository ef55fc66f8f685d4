// Files by their CIDs: docs/spec/content.md.
import { Code, ConnectError } from "@connectrpc/connect";
import { cidOf } from "../protocol/cid.ts";
import { ensure } from "../protocol/encoding.ts";
import { getViewerHeaders } from "./clients.ts";

const DOWNLOAD_TIMEOUT_MS = 120_000;
const PARALLEL_DOWNLOADS = 3;
const RETRYABLE_STATUSES = [429, 502, 503, 504];

let downloads = 0;

/** A file exceeds the size that its reader allows. */
export class FileTooLarge extends Error {}

/** The address at which the node serves a file. */
export function getFileUrl(cid: string): string {
  return `/v1/media/${encodeURIComponent(cid)}`;
}

/** Downloads a file. Throws Invalid if its bytes have another CID. */
export function download(cid: string, maxBytes: number, signal = new AbortController().signal): Promise<Blob> {
  async function fetchVerified(): Promise<Blob> {
    const cached = await fetchFile(cid, maxBytes, signal, "default");
    if ((await cidOf(cached)) === cid) return cached;
    // The browser's cache would keep wrong bytes for a year.
    const fresh = await fetchFile(cid, maxBytes, signal, "reload");
    ensure((await cidOf(fresh)) === cid, "the file does not match its CID");
    return fresh;
  }

  if (!isSecureContext) return fetchVerified();
  // All tabs share a few slots, or slow files would take all of the browser's connections.
  downloads++;
  return navigator.locks.request(`download ${downloads % PARALLEL_DOWNLOADS}`, { signal }, fetchVerified);
}

async function fetchFile(cid: string, maxBytes: number, cancel: AbortSignal, cache: RequestCache): Promise<Blob> {
  const signal = AbortSignal.any([cancel, AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS)]);
  // Only a token makes the node ask other operators for a file that is not public.
  const headers = await getViewerHeaders();
  const response = await fetch(getFileUrl(cid), { signal, cache, headers }).catch(throwUnavailable);
  if (RETRYABLE_STATUSES.includes(response.status) && !(await response.text()).includes("CONTENT_UNAVAILABLE")) {
    throwUnavailable(`HTTP ${response.status}`);
  }
  if (response.status === 404 && (await response.text()).includes("the operator has taken")) {
    throw new Error("The operator has taken this file down.");
  }
  if (!response.ok || !response.body) throw new Error("The node does not have this file.");

  const reader = response.body.getReader();
  const parts: BlobPart[] = [];
  let size = 0;
  for (;;) {
    const { value } = await reader.read().catch(throwUnavailable);
    if (!value) return new Blob(parts);
    parts.push(value);
    size += value.length;
    if (size > maxBytes) {
      await reader.cancel();
      throw new FileTooLarge("This file is too large to show here.");
    }
  }
}

function throwUnavailable(cause: unknown): never {
  throw ConnectError.from(cause, Code.Unavailable);
}

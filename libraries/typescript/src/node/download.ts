// Files by their CIDs: docs/spec/content.md.
import { Code, ConnectError } from "@connectrpc/connect";
import { cidOf } from "../protocol/cid.ts";
import { ensure } from "../protocol/encoding.ts";
import type { Endpoint, GetToken } from "./endpoint.ts";
import { Refusal } from "./errors.ts";

/** Only a token makes the node ask other operators for a file that is not public. */
export type DownloadOptions = { maxBytes: number; getToken?: GetToken; signal?: AbortSignal };

const DOWNLOAD_TIMEOUT_MS = 120_000;
const PARALLEL_DOWNLOADS = 3;
const RETRYABLE_STATUSES = [429, 502, 503, 504];

let downloads = 0;

/** A file exceeds the size that its reader allows. */
export class FileTooLarge extends Refusal {
  constructor(message: string) {
    super("FILE_TOO_LARGE", message);
  }
}

/** The address at which the node serves a file. */
export function getFileUrl({ url }: Endpoint, cid: string): string {
  return `${url}/v1/media/${encodeURIComponent(cid)}`;
}

/** Downloads a file. Throws Invalid if its bytes have another CID. */
export function download(endpoint: Endpoint, cid: string, options: DownloadOptions): Promise<Blob> {
  const url = getFileUrl(endpoint, cid);

  async function fetchVerified(): Promise<Blob> {
    const cached = await fetchFile(url, options, "default");
    if ((await cidOf(cached)) === cid) return cached;
    // The browser's cache would keep wrong bytes for a year.
    const fresh = await fetchFile(url, options, "reload");
    ensure((await cidOf(fresh)) === cid, "the file does not match its CID");
    return fresh;
  }

  if (!globalThis.isSecureContext) return fetchVerified();
  // All tabs share a few slots, or slow files would take all of the browser's connections.
  downloads++;
  return navigator.locks.request(
    `download ${downloads % PARALLEL_DOWNLOADS}`,
    { signal: options.signal },
    fetchVerified,
  );
}

async function fetchFile(url: string, options: DownloadOptions, cache: RequestCache): Promise<Blob> {
  const { maxBytes, getToken, signal: cancel = new AbortController().signal } = options;
  const signal = AbortSignal.any([cancel, AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS)]);
  const token = await getToken?.();
  const headers: HeadersInit = token ? { authorization: `Bearer ${token}` } : {};
  const response = await fetch(url, { signal, cache, headers }).catch(throwUnavailable);
  if (RETRYABLE_STATUSES.includes(response.status) && !(await response.text()).includes("CONTENT_UNAVAILABLE")) {
    throwUnavailable(`HTTP ${response.status}`);
  }
  if (response.status === 404 && (await response.text()).includes("the operator has taken")) {
    throw new Refusal("CONTENT_UNKNOWN", "The operator has taken this file down.");
  }
  if (!response.ok || !response.body) throw new Refusal("CONTENT_UNKNOWN", "The node does not have this file.");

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
      throw new FileTooLarge("This file is too large to open here.");
    }
  }
}

function throwUnavailable(cause: unknown): never {
  throw ConnectError.from(cause, Code.Unavailable);
}

// Files at the page's own node.
import * as files from "@vivim/client/internal/node/download.ts";
import { endpoint, getViewerToken } from "./clients.ts";

/** The address at which the node serves a file. */
export function getFileUrl(cid: string): string {
  return files.getFileUrl(endpoint, cid);
}

/** Downloads a file as the signed-in person. Throws Invalid if its bytes have another CID. */
export function download(cid: string, maxBytes: number, signal?: AbortSignal): Promise<Blob> {
  return files.download(endpoint, cid, { maxBytes, signal, getToken: getViewerToken });
}

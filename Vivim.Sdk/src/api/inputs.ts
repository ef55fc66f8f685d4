// The texts and files that callers pass.
import type { FileDraft } from "../messages/attachments.ts";
import { MAX_FILE_BYTES } from "../protocol/cid.ts";
import { withoutControls } from "../protocol/document.ts";
import { requireArgument, VivimError } from "./errors.ts";

/** A file to attach. It is sent as it is, so remove a photo's metadata first. */
export type FileInput = {
  data: Blob | Uint8Array;
  /** By default the Blob's type, or else application/octet-stream. */
  mediaType?: string;
  /** The name that a message's reader sees. By default the File's name. */
  name?: string;
  /** Describes a picture to those who cannot see it. */
  alt?: string;
};

/** Fills in the defaults. */
export function readFileInput(input: FileInput, maxBytes = MAX_FILE_BYTES): FileDraft {
  const { data, mediaType, name, alt = "" } = input ?? {};
  requireArgument(data instanceof Blob || data instanceof Uint8Array, "A file's data must be a Blob or a Uint8Array.");
  const file = data instanceof Blob ? data : new Blob([data as Uint8Array<ArrayBuffer>]);
  if (file.size > maxBytes) throw new VivimError("FILE_TOO_LARGE", `A file has at most ${maxBytes} bytes here.`);
  return {
    file,
    mediaType: mediaType || file.type.split(";")[0] || "application/octet-stream",
    name: name || (file instanceof File && file.name) || "file",
    alt: normalizeText(alt),
  };
}

/** Makes line ends uniform, and removes what no post or message may hold. */
export function normalizeText(text: string): string {
  requireArgument(typeof text === "string", "A text must be a string.");
  return withoutControls(text.toWellFormed().replace(/\r\n?/g, "\n"));
}

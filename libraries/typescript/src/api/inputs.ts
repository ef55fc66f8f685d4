// The texts and files that callers pass.
import { removeMetadata, Uncleanable } from "../media/clean.ts";
import type { FileDraft } from "../messages/attachments.ts";
import { MAX_FILE_BYTES } from "../protocol/cid.ts";
import { withoutControls } from "../protocol/document.ts";
import { requireList } from "./arguments.ts";
import { requireArgument, VivimError } from "./errors.ts";

/** A file to attach. A picture, video or sound loses its metadata, or is refused if it cannot be cleaned. */
export type FileInput = {
  data: Blob | Uint8Array;
  /** By default the Blob's type, or else application/octet-stream. */
  mediaType?: string;
  /** The name that a message's reader sees. By default the File's name. */
  name?: string;
  /** Describes a picture to those who cannot see it. */
  alt?: string;
  /** The size in pixels of a post's picture or video, as it is shown. Readers keep that room while it loads. */
  width?: number;
  height?: number;
  /** Sends the file unchanged, with where and when it was taken. */
  keepMetadata?: boolean;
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

/** Reads the files of a post, a profile or a message, and removes their metadata. */
export async function readAttachments(inputs: FileInput[], maxBytes?: number): Promise<FileDraft[]> {
  const drafts: FileDraft[] = [];
  for (const input of requireList(inputs, "files")) {
    const draft = readFileInput(input, maxBytes);
    drafts.push(input.keepMetadata === true ? draft : await clean(draft));
  }
  return drafts;
}

async function clean(draft: FileDraft): Promise<FileDraft> {
  try {
    return { ...draft, file: await removeMetadata(draft.file, draft) };
  } catch (cause) {
    if (!(cause instanceof Uncleanable)) throw cause;
    const problem = `The metadata of "${draft.name}", such as a GPS position, cannot be removed: ${cause.message}.`;
    const advice = "Convert it to JPEG, PNG, MP4 or MP3, or send it unchanged with keepMetadata.";
    throw new VivimError("METADATA_NOT_REMOVABLE", `${problem} ${advice}`, { cause });
  }
}

/** Makes line ends uniform, and removes what no post or message may hold. */
export function normalizeText(text: string): string {
  requireArgument(typeof text === "string", "A text must be a string.");
  return withoutControls(text.toWellFormed().replace(/\r\n?/g, "\n"));
}

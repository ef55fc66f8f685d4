// The files of the composer, from the user's choice to their upload.
import type { AttachmentAdapter } from "@assistant-ui/react";
import { type FileDraft, MAX_FILE_BYTES } from "@vivim/client/internal/messages/attachments.ts";
import { tryCleanMoving } from "../../media/prepare.ts";
import { getExtension } from "../../pictures/formats.ts";
import { PICTURE_SIDE, preparePicture } from "../../pictures/prepare.ts";
import { excerpt, isolate } from "../../text/plain.ts";

/** The formats of cameras. A GIF would lose its animation. */
const PHOTOS = ["image/jpeg", "image/png", "image/webp", "image/avif", "image/heic", "image/heif"];

const MAX_NAME_LENGTH = 60;

/** Only holds the files. They are encrypted and uploaded when the message is sent. */
export const attachmentAdapter: AttachmentAdapter = {
  accept: "*",
  add: async ({ file }) => ({
    id: crypto.randomUUID(),
    type: "file",
    name: file.name,
    file,
    status: { type: "requires-action", reason: "composer-send" },
  }),
  remove: async () => undefined,
  send: async (attachment) => ({ ...attachment, status: { type: "complete" }, content: [] }),
};

/** Removes the location and camera data of a photo, and of a GIF or a video if it can. Any other file stays as it is. */
export async function prepareFile(source: File): Promise<FileDraft> {
  const name = [...source.name].slice(-MAX_NAME_LENGTH).join("");
  if (PHOTOS.includes(source.type)) {
    const { file, mediaType } = await preparePicture(source, PICTURE_SIDE);
    return { file, mediaType, name: name.replace(/\.\w+$/, "") + getExtension(mediaType), alt: "" };
  }
  if (source.size > MAX_FILE_BYTES)
    throw new Error(`${isolate(excerpt(name))} is larger than ${MAX_FILE_BYTES / 1e6} MB.`);
  // Browsers call a WAV file otherwise than the node does.
  const mediaType = source.type.replace(/^audio\/(x-)?wav$/, "audio/wave") || "application/octet-stream";
  return { file: (await tryCleanMoving(source)) ?? source, mediaType, name, alt: "" };
}

// Makes a file fit for a post or a message. A GIF or a video is not encoded anew, so its metadata has to be cut out.
import { cidOf } from "@vivim/client/internal/protocol/cid.ts";
import { Invalid } from "@vivim/client/internal/protocol/encoding.ts";
import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { MAX_PICTURE_BYTES } from "../pictures/Picture.tsx";
import { PICTURE_SIDE, preparePicture } from "../pictures/prepare.ts";
import { excerpt, isolate } from "../text/plain.ts";
import { cleanGif } from "./gif.ts";
import { type CleanedMovie, cleanMovie } from "./movie.ts";
import { findMovingType, HEADER_BYTES } from "./type.ts";

/** `mayHaveMetadata` says that the file could not be cleaned fully. */
export type PreparedFile = Required<Attachment> & { mayHaveMetadata?: boolean };

/** As much as an export and a private post take. */
const MAX_VIDEO_BYTES = 200_000_000;

const PROBE_TIMEOUT_MS = 10_000;

/** Removes the metadata of a picture, a GIF or a video. Throws a sentence for the user if the file is unfit. */
export async function prepareAttachment(source: File): Promise<PreparedFile> {
  const name = isolate(excerpt(source.name));
  const mediaType = await readMovingType(source);
  if (!mediaType && source.type.startsWith("video/")) {
    throw new Error(`${name} is no MP4 or MOV file, so the app cannot remove its metadata. Convert it to MP4.`);
  }
  if (!mediaType) return preparePicture(source, PICTURE_SIDE);

  const isGif = mediaType === "image/gif";
  const maxBytes = isGif ? MAX_PICTURE_BYTES : MAX_VIDEO_BYTES;
  if (source.size > maxBytes) throw new Error(`${name} is larger than ${maxBytes / 1_000_000} MB.`);
  const cleaned = await (isGif ? cleanAnimation(source) : cleanMovie(source)).catch((cause: unknown) => {
    throw cause instanceof Invalid ? new Error(`${name} is damaged or incomplete.`, { cause }) : cause;
  });
  const file = new Blob([cleaned.file], { type: mediaType });
  if (isGif && !(await canDecode(file))) throw new Error(`${name} is damaged or incomplete.`);
  if (!isGif && !(await canPlay(file)))
    throw new Error(`${name} does not play in this browser. Export it as MP4 with H.264.`);
  return { file, cid: await cidOf(file), mediaType, alt: "", mayHaveMetadata: cleaned.mayHaveMetadata };
}

/** Removes the metadata of a GIF or a video, whether or not it plays here. Undefined for any other or a damaged file. */
export async function tryCleanMoving(source: Blob): Promise<Blob | undefined> {
  const mediaType = await readMovingType(source);
  if (!mediaType) return undefined;
  try {
    return (await (mediaType === "image/gif" ? cleanAnimation(source) : cleanMovie(source))).file;
  } catch (error) {
    if (error instanceof Invalid) return undefined;
    throw error;
  }
}

async function readMovingType(source: Blob): Promise<string | undefined> {
  return findMovingType(new Uint8Array(await source.slice(0, HEADER_BYTES).arrayBuffer()));
}

async function cleanAnimation(source: Blob): Promise<CleanedMovie> {
  return { file: new Blob([cleanGif(new Uint8Array(await source.arrayBuffer()))]), mayHaveMetadata: false };
}

async function canDecode(picture: Blob): Promise<boolean> {
  const bitmap = await createImageBitmap(picture).catch(() => undefined);
  bitmap?.close();
  return bitmap !== undefined;
}

/** A browser that lacks only the video's codec plays its sound, and shows nothing. */
async function canPlay(file: Blob): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const video = document.createElement("video");
  const url = URL.createObjectURL(file);
  // A hidden tab loads no video, which is not the file's fault.
  const timer = setTimeout(() => resolve(true), PROBE_TIMEOUT_MS);
  video.onloadedmetadata = () => resolve(video.videoWidth > 0);
  video.onerror = () => resolve(false);
  video.preload = "metadata";
  video.src = url;
  const isPlayable = await promise;
  clearTimeout(timer);
  video.removeAttribute("src");
  video.load();
  URL.revokeObjectURL(url);
  return isPlayable;
}

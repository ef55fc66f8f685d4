// Makes a file fit for a post. A GIF or a video is not encoded anew, so its metadata has to be cut out.
import { removeMetadata, Uncleanable } from "@vivim/client/internal/media/clean.ts";
import { cidOf } from "@vivim/client/internal/protocol/cid.ts";
import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { checkPixels, TOO_MANY_PIXELS } from "../pictures/measure.ts";
import { PICTURE_SIDE, preparePicture } from "../pictures/prepare.ts";
import { MAX_PICTURE_BYTES } from "../pictures/public-picture.ts";
import type { Size } from "../pictures/size.ts";
import { excerpt, isolate } from "../text/plain.ts";
import { findMovingType, HEADER_BYTES } from "./type.ts";

/** As much as an export and a private post take. */
const MAX_VIDEO_BYTES = 200_000_000;

const PROBE_TIMEOUT_MS = 10_000;

/** Removes the metadata of a picture, a GIF or a video. Throws a sentence for the user if the file is unfit. */
export async function prepareAttachment(source: File): Promise<Required<Attachment>> {
  const name = isolate(excerpt(source.name));
  const mediaType = findMovingType(new Uint8Array(await source.slice(0, HEADER_BYTES).arrayBuffer()));
  if (!mediaType && source.type.startsWith("video/")) {
    throw new Error(`${name} is no MP4, MOV or WebM file, so the app cannot remove its metadata. Convert it to MP4.`);
  }
  if (!mediaType) return preparePicture(source, PICTURE_SIDE);

  const isGif = mediaType === "image/gif";
  const maxBytes = isGif ? MAX_PICTURE_BYTES : MAX_VIDEO_BYTES;
  if (source.size > maxBytes) throw new Error(`${name} is larger than ${maxBytes / 1_000_000} MB.`);
  const file = new Blob([await cleanOrRefuse(source, name)], { type: mediaType });
  if (isGif && (await checkPixels(file)) === "too-large") throw new Error(`${name} ${TOO_MANY_PIXELS}. Scale it down.`);
  const size = await (isGif ? measurePicture(file) : measureVideo(file));
  if (!size && isGif) throw new Error(`${name} is damaged or incomplete.`);
  if (!size) throw new Error(`${name} does not play in this browser. Export it as MP4 with H.264.`);
  return { file, cid: await cidOf(file), mediaType, alt: "", ...size };
}

/** Says why a file's metadata cannot be removed. */
export function describeUncleanable(name: string, { message }: Uncleanable): string {
  return `The app cannot remove the metadata of ${name}: ${message}.`;
}

/** Removes a file's metadata, or throws a sentence for the user. */
export function cleanOrRefuse(source: Blob, name: string): Promise<Blob> {
  return removeMetadata(source).catch((cause: unknown) => {
    if (!(cause instanceof Uncleanable)) throw cause;
    throw new Error(`${describeUncleanable(name, cause)} Export it again, a video as MP4 with H.264.`, { cause });
  });
}

/** Returns undefined if the picture cannot be decoded. */
async function measurePicture(picture: Blob): Promise<Size | undefined> {
  const bitmap = await createImageBitmap(picture).catch(() => undefined);
  const size = bitmap && { width: bitmap.width, height: bitmap.height };
  bitmap?.close();
  return size;
}

/** Returns undefined if the video does not play. A browser that lacks only its codec plays the sound, and shows nothing. */
async function measureVideo(file: Blob): Promise<Size | undefined> {
  const { promise, resolve } = Promise.withResolvers<Size | undefined>();
  const video = document.createElement("video");
  const url = URL.createObjectURL(file);
  // A hidden tab loads no video, which is not the file's fault.
  const timer = setTimeout(() => resolve({ width: 0, height: 0 }), PROBE_TIMEOUT_MS);
  video.onloadedmetadata = () =>
    resolve(video.videoWidth > 0 ? { width: video.videoWidth, height: video.videoHeight } : undefined);
  video.onerror = () => resolve(undefined);
  video.preload = "metadata";
  video.src = url;
  const size = await promise;
  clearTimeout(timer);
  video.removeAttribute("src");
  video.load();
  URL.revokeObjectURL(url);
  return size;
}

// Makes a file fit for a post. A GIF or a video is not encoded anew, so its metadata has to be cut out.
import { removeMetadata, Uncleanable } from "@vivim/client/internal/media/clean.ts";
import { cidOf } from "@vivim/client/internal/protocol/cid.ts";
import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { checkPixels, TOO_MANY_PIXELS } from "../pictures/measure.ts";
import { PICTURE_SIDE, preparePicture } from "../pictures/prepare.ts";
import { MAX_PICTURE_BYTES } from "../pictures/public-picture.ts";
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
  if (isGif && !(await canDecode(file))) throw new Error(`${name} is damaged or incomplete.`);
  if (!isGif && !(await canPlay(file)))
    throw new Error(`${name} does not play in this browser. Export it as MP4 with H.264.`);
  return { file, cid: await cidOf(file), mediaType, alt: "" };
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

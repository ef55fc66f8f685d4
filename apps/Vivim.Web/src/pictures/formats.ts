// What the app does with each type of file.

/** SVG is missing, because it can hold scripts. Only some browsers decode HEIC, and TIFF is always a download. */
const PICTURES = new Map([
  ["image/avif", ".avif"],
  ["image/gif", ".gif"],
  ["image/heic", ".heic"],
  ["image/heif", ".heif"],
  ["image/jpeg", ".jpg"],
  ["image/png", ".png"],
  ["image/tiff", ".tiff"],
  ["image/webp", ".webp"],
]);

const OTHERS = new Map([
  ["application/ogg", ".ogg"],
  ["application/pdf", ".pdf"],
  ["application/zip", ".zip"],
  ["audio/aac", ".aac"],
  ["audio/aiff", ".aiff"],
  ["audio/amr", ".amr"],
  ["audio/flac", ".flac"],
  ["audio/mp4", ".m4a"],
  ["audio/mpeg", ".mp3"],
  ["audio/wave", ".wav"],
  ["image/bmp", ".bmp"],
  ["text/plain", ".txt"],
  ["video/3gpp", ".3gp"],
  ["video/avi", ".avi"],
  ["video/mp4", ".mp4"],
  ["video/quicktime", ".mov"],
  ["video/webm", ".webm"],
  ["video/x-matroska", ".mkv"],
]);

/** Whether the page tries to show an attachment as a picture. */
export function isPicture({ mediaType }: { mediaType: string }): boolean {
  return PICTURES.has(mediaType);
}

/** A download needs an extension to open. The author chooses the type, so programs and web pages get none. */
export function getExtension(mediaType: string): string {
  return PICTURES.get(mediaType) ?? OTHERS.get(mediaType) ?? "";
}

/** The element that may play a file. `canPlayType` is no guide: Chromium denies QuickTime, and then plays it. */
export function getPlayer(mediaType: string): "audio" | "video" | undefined {
  if (!OTHERS.has(mediaType)) return undefined;
  if (mediaType.startsWith("video/")) return "video";
  return mediaType.startsWith("audio/") || mediaType === "application/ogg" ? "audio" : undefined;
}

/** What to call an attachment. */
export function nameFile(file: { mediaType: string }): string {
  return isPicture(file) ? "picture" : (getPlayer(file.mediaType) ?? "file");
}

/** Whether a file is a HEIC or HEIF photo. Its first bytes decide, since its name and type are often wrong. */
export async function isHeic(file: Blob): Promise<boolean> {
  return /^ftyp(?:he[iv][cxms]|m[is]f1)$/.test(await file.slice(4, 12).text());
}

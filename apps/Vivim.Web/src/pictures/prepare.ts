// Makes a picture fit to publish. Only its pixels are copied, so no GPS position or other metadata can survive.
import { cidOf } from "@vivim/client/internal/protocol/cid.ts";
import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { excerpt, isolate } from "../text/plain.ts";
import { isHeic } from "./formats.ts";
import { checkPixels, TOO_MANY_PIXELS } from "./measure.ts";
import { scaleDown } from "./size.ts";

/** The longest side of an ordinary picture in a post or a message, in pixels. */
export const PICTURE_SIDE = 2_048;

const MAX_SOURCE_MB = 50;
const MAX_OPAQUE_PNG_BYTES = 1_000_000;
const JPEG_QUALITY = 0.86;

/** Turns a picture upright, scales it down to `maxSide` pixels, and encodes it anew. */
export async function preparePicture(source: File, maxSide: number): Promise<Required<Attachment>> {
  const bitmap = await decode(source);
  const { width, height } = scaleDown(bitmap, maxSide);
  const canvas = new OffscreenCanvas(width, height);
  const context = canvas.getContext("2d");
  if (!context) throw new Error("This browser cannot process pictures.");
  context.imageSmoothingQuality = "high";
  context.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  bitmap.close();

  const file = await encode(context, source.type);
  return { file, cid: await cidOf(file), mediaType: file.type, alt: "", width, height };
}

async function decode(source: File): Promise<ImageBitmap> {
  const name = isolate(excerpt(source.name));
  if (source.size > MAX_SOURCE_MB * 1_000_000) throw new Error(`${name} is larger than ${MAX_SOURCE_MB} MB.`);
  const fit = await checkPixels(source);
  if (fit === "too-large") throw new Error(`${name} ${TOO_MANY_PIXELS}. Scale it down.`);
  if (fit === "unknown") throw await explainFailure(source, name);
  return createImageBitmap(source, { imageOrientation: "from-image" }).catch(async (cause: unknown) => {
    throw await explainFailure(source, name, cause);
  });
}

async function explainFailure(source: File, name: string, cause?: unknown): Promise<Error> {
  const problem = (await isHeic(source))
    ? "is a HEIC photo, which this browser cannot read. Export it as JPEG, or add it in Safari."
    : "is damaged, or not a picture that this browser can read. Use JPEG, PNG or WebP.";
  return new Error(`${name} ${problem}`, { cause });
}

/** PNG keeps transparency and the sharp edges of a screenshot. Everything else is much smaller as JPEG. */
async function encode(context: OffscreenCanvasRenderingContext2D, sourceType: string): Promise<Blob> {
  const isTransparent = hasTransparency(context);
  if (isTransparent || sourceType === "image/png") {
    const png = await context.canvas.convertToBlob({ type: "image/png" });
    if (isTransparent || png.size <= MAX_OPAQUE_PNG_BYTES) return png;
  }
  return context.canvas.convertToBlob({ type: "image/jpeg", quality: JPEG_QUALITY });
}

function hasTransparency(context: OffscreenCanvasRenderingContext2D): boolean {
  const { data } = context.getImageData(0, 0, context.canvas.width, context.canvas.height);
  for (let alpha = 3; alpha < data.length; alpha += 4) {
    if (data[alpha] !== 255) return true;
  }
  return false;
}

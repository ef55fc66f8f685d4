// Tells pictures, videos and sounds from other files. A header has one character for each of a file's first bytes.
import { type FileEdits, Uncleanable } from "./edits.ts";
import { cleanGif } from "./gif.ts";
import { cleanIso } from "./iso.ts";
import { cleanJpeg } from "./jpeg.ts";
import { cleanMatroska } from "./matroska.ts";
import { cleanOgg } from "./ogg.ts";
import { cleanPng } from "./png.ts";
import { cleanWave, cleanWebP } from "./riff.ts";
import { beginsFrames, cleanSound } from "./sound.ts";

/** Plans the changes that remove a file's metadata. */
export type Cleaner = (file: FileEdits) => void;

const CLEANABLE: [start: string, clean: Cleaner][] = [
  [String.raw`\xFF\xD8\xFF`, cleanJpeg],
  [String.raw`\x89PNG\r\n\x1A\n`, cleanPng],
  ["GIF8[79]a", cleanGif],
  ["RIFF....WEBP", cleanWebP],
  ["RIFF....WAVE", cleanWave],
  [String.raw`....(?:ftyp|moov|mdat)|\x00...(?:wide|free|skip|pnot)`, cleanIso],
  [String.raw`\x1A\x45\xDF\xA3`, cleanMatroska],
  [String.raw`OggS\x00`, cleanOgg],
  [String.raw`ID3[\x02-\x04]|fLaC`, cleanSound],
];

const UNCLEANABLE: [start: string, kind: string][] = [
  [String.raw`II[*+U]\x00|MM\x00[*+]|IIR[OS]|MMOR|II\x1A\x00|FUJIFILM|\x00MRM|FOVb`, "a TIFF or RAW picture"],
  [String.raw`BM.{12}[\x0C-\x7C]\x00{3}|\x00\x00[\x01\x02]\x00[^\x00]\x00.{3}\x00|icns`, "a bitmap or an icon"],
  [String.raw`\x00\x00\x00\x0C(?:jP  |JXL )|\xFF\x4F\xFF\x51|II\xBC`, "a JPEG 2000, XL or XR picture"],
  [String.raw`8BPS|gimp xcf|v/1\x01|#\?RADIANCE|BPG\xFB|.[MJ]NG\r\n|P[4-7][\n ]|.{128}DICM`, "a rare kind of picture"],
  [String.raw`SDPX|XPDS|SIMPLE  =|FLIF|id=ImageMagick|Paint Shop|\x89LFP|\x0A\x05\x01\x08`, "a rare kind of picture"],
  ["RIFF....AVI ", "an AVI video"],
  [String.raw`(?:.{4})?G(?:.{187}G){4}|.{4}G(?:.{191}G){4}|\x00\x00\x01[\xB3\xBA]`, "an MPEG or AVCHD video"],
  [String.raw`\x30\x26\xB2\x75|\xB7\xD8\x00\x20`, "a Windows Media file"],
  [String.raw`FLV\x01|\.RMF|\x06\x0E\x2B\x34|\x1F\x07\x00[\x3F\xBF]|DKIF|....RED[12]`, "a rare kind of video"],
  [String.raw`\x00\x00\x00\x01(?:[\x27\x67][BMXdnz]|\x09.\x00\x00|[\x40\x46]\x01)`, "a bare video stream"],
  ["FORM....AIF[FC]|caff|#!AMR|MThd", "an AIFF, CAF, AMR or MIDI sound"],
  [String.raw`(?:RF64|BW64|RIFX)....WAVE|riff\x2E\x91|\.snd|\.ra\xFD|[\x02\x03]ds[s2]`, "a rare kind of sound"],
  ["MAC |wvpk|TTA1|MPCK|DSD |FRM8", "a rare kind of sound"],
];

/** Some formats have no signature, and a damaged file may have lost its own. */
const EXTENSIONS =
  "3gp aac ac3 aif aiff amr arw avi avif bmp cr2 cr3 dng dts dv flac gif heic heif jpeg jpg jxl m2ts m4a m4v mka " +
  "mkv mov mp2 mp3 mp4 mpeg mpg mts nef oga ogg ogv opus png raw svg svgz tga tif tiff wav webm webp wma wmv";

/** Returns the cleaner of a binary file's format, if it has one. */
export function findCleaner(start: FileEdits, header: string): Cleaner | undefined {
  return match(CLEANABLE, header) ?? (beginsFrames(start, 0) ? cleanSound : undefined);
}

/** Throws if a binary file without a cleaner is a picture, a video or a sound. */
export function refuseOtherMedia(header: string, name: string, mediaType: string): void {
  const kind = match(UNCLEANABLE, header);
  if (kind) throw new Uncleanable(`it is ${kind}`);
  const isNamed = EXTENSIONS.split(" ").some((extension) => name.toLowerCase().endsWith(`.${extension}`));
  if (isNamed || /^(image|video|audio)\//i.test(mediaType)) {
    throw new Uncleanable("it is damaged, or of a format that is not supported");
  }
}

function match<T>(formats: [string, T][], header: string): T | undefined {
  return formats.find(([start]) => new RegExp(`^(?:${start})`, "s").test(header))?.[1];
}

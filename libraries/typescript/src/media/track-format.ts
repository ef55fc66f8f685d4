// How a track's samples are coded, as its sample entry says: ISO/IEC 14496-12 §8.5.2, and QuickTime.
import { type Box, select } from "./box.ts";
import { refuseCodec, requireIntact } from "./edits.ts";
import { type NalUnits, readNalUnits } from "./nal-units.ts";
import { requireBareFlacHeader } from "./sound.ts";

/** `units` is set for H.264 and HEVC. In a sound, `packetSamples` samples share `packetBytes`. */
export type TrackFormat = { codec: string; units?: NalUnits; packetSamples: number; packetBytes: number };

const VENDOR_AT = 12;
const ENCODER_AT = 42;
const ENCODER_SIZE = 32;
const VIDEO_ENTRY_SIZE = 78;

/** The size of a sound's entry in each of QuickTime's versions. */
const SOUND_ENTRY_SIZES = [28, 44, 64];

/** Another codec may need a box that is erased here, or its frames may be files with metadata. */
const CODECS = [
  "avc1 avc3 hvc1 hev1 dvh1 dvhe av01 vp08 vp09 mp4v s263 h263",
  "apch apcn apcs apco ap4h ap4x",
  "mp4a Opus fLaC alac apac ac-3 ec-3 samr sawb .mp3",
  "lpcm ipcm fpcm sowt twos in24 in32 fl32 ulaw alaw ms\0\x11",
].flatMap((line) => line.split(" "));

/** The decoders' settings, and the colours, shape, projection and channels. */
const NEEDED = [
  "avcC hvcC lhvC av1C vpcC dvcC dvvC d263 esds glbl",
  "colr gama mdcv clli amve SmDm CoLL pasp clap fiel st3d sv3d vexu ccst auxi",
  "dOps dfLa alac dapa dac3 dec3 damr wave chan chnl pcmC srat btrt",
].flatMap((line) => line.split(" "));

/** Erases an entry's vendor, its encoder and its unknown boxes, and returns what it says. */
export function cleanFormat(entry: Box, isSound: boolean): TrackFormat {
  if (!CODECS.includes(entry.type)) throw refuseCodec();
  entry.clear(VENDOR_AT, 4);
  if (isSound) return cleanSoundFormat(entry);
  entry.clear(ENCODER_AT, ENCODER_SIZE);
  const settings = entry.keepOnly(NEEDED, VIDEO_ENTRY_SIZE).find(({ type }) => type === "avcC" || type === "hvcC");
  const units = settings && readNalUnits(entry.file, settings.body, settings.type === "hvcC");
  return { codec: entry.type, units, packetSamples: 1, packetBytes: 1 };
}

/** Returns the bytes of some samples of one size. QuickTime states 1 for any uncompressed sound. */
export function measureChunk({ packetSamples, packetBytes }: TrackFormat, count: number, size: number): number {
  if (size !== 1) return count * size;
  requireIntact(packetBytes > 0);
  return Math.ceil(count / packetSamples) * packetBytes;
}

function cleanSoundFormat(entry: Box): TrackFormat {
  const codec = entry.type;
  const version = entry.readNumber(8, 2);
  requireIntact(version < SOUND_ENTRY_SIZES.length);
  const [flac] = select(entry.keepOnly(NEEDED, SOUND_ENTRY_SIZES[version]), "dfLa");
  if (flac) requireBareFlacHeader(flac.end - flac.body);
  if (version === 0) {
    const bytesPerChannel = codec === "ulaw" || codec === "alaw" ? 1 : entry.readNumber(18, 2) >> 3;
    return { codec, packetSamples: 1, packetBytes: entry.readNumber(16, 2) * bytesPerChannel };
  }
  const packetSamples = entry.readNumber(version === 1 ? 28 : 60, 4) || 1;
  return { codec, packetSamples, packetBytes: entry.readNumber(version === 1 ? 36 : 56, 4) };
}

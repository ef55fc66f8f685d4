// Erases the metadata of a Matroska or WebM file in place (RFC 9559): its tags, attachments, chapters, titles and dates,
// and all tracks but those of pictures and sound.
import { concat } from "../protocol/encoding.ts";
import { createVoid, EbmlElement, measureNumber, readVariableNumber } from "./ebml.ts";
import { type FileEdits, refuseCodec, requireIntact } from "./edits.ts";
import { type NalUnits, readNalUnits, tryCleanFrame } from "./nal-units.ts";
import { eraseVorbisComments } from "./ogg.ts";
import { requireBareFlacHeader } from "./sound.ts";

/** The tracks that stay, by their numbers. */
type KeptTracks = Map<number, NalUnits | undefined>;

const SEGMENT = 0x18538067;
const SEEK_HEAD = 0x114d9b74;
const SEEK = 0x4dbb;
const SEEK_ID = 0x53ab;
const INFO = 0x1549a966;
const MUXING_APP = 0x4d80;
const WRITING_APP = 0x5741;
const TRACKS = 0x1654ae6b;
const TRACK_ENTRY = 0xae;
const TRACK_NUMBER = 0xd7;
const CODEC_ID = 0x86;
const CODEC_PRIVATE = 0x63a2;
const CUES = 0x1c53bb6b;
const CLUSTER = 0x1f43b675;
const TIMESTAMP = 0xe7;
const SIMPLE_BLOCK = 0xa3;
const BLOCK_GROUP = 0xa0;
const BLOCK = 0xa1;
const CHECKSUM = 0xbf;
const LACING_FLAGS = 0x06;
const MAX_CODEC_BYTES = 64;

/** TimestampScale and Duration. The two programs' names are required, and become empty. */
const INFO_PARTS = [0x2ad7b1, 0x4489, MUXING_APP, WRITING_APP];

/**
 * TrackUID, TrackType, the flags Enabled, Default and Lacing, DefaultDuration, Language, CodecDelay, SeekPreRoll,
 * MaxBlockAdditionID, BlockAdditionMapping, Video, Audio and ContentEncodings.
 */
const TRACK_PARTS = [TRACK_NUMBER, CODEC_ID, CODEC_PRIVATE].concat([
  0x73c5, 0x83, 0xb9, 0x88, 0x9c, 0x23e383, 0x22b59c, 0x56aa, 0x56bb, 0x55ee, 0x41e4, 0xe0, 0xe1, 0x6d80,
]);

/** BlockAdditions, which hold transparency, BlockDuration, ReferenceBlock and DiscardPadding. */
const GROUP_PARTS = [BLOCK, 0x75a1, 0x9b, 0xfb, 0x75a2];

const AVC = "V_MPEG4/ISO/AVC";
const HEVC = "V_MPEGH/ISO/HEVC";
const VIDEO_CODECS = ["V_VP8", "V_VP9", "V_AV1", AVC, HEVC, "V_MPEG4/ISO/ASP", "V_MPEG2", "V_FFV1"];

/** Plans the changes. */
export function cleanMatroska(file: FileEdits): void {
  const segment = new EbmlElement(file, new EbmlElement(file, 0, file.length).end, file.length);
  requireIntact(segment.id === SEGMENT);
  // The list of tracks may follow their blocks.
  const list = segment.find(TRACKS);
  const tracks: KeptTracks = new Map();
  for (const track of list?.listChildren() ?? []) {
    if (track.id !== TRACK_ENTRY || !tryKeepTrack(track, tracks)) track.erase();
  }
  requireIntact(tracks.size > 0);
  for (const part of segment.listChildren()) {
    requireIntact(!part.isOpen || part.id === CLUSTER);
    if (part.id === INFO) keepOnly(part, INFO_PARTS);
    else if (part.id === SEEK_HEAD) cleanIndex(part);
    else if (part.id === CLUSTER && !part.isOpen) cleanCluster(part, tracks);
    else if (part.id !== CLUSTER && part.id !== CUES && part.start !== list?.start) cleanClusterPart(part, tracks);
  }
  file.delete(segment.end, file.length);
}

function keepOnly(parent: EbmlElement, ids: number[]): void {
  for (const child of parent.listChildren()) {
    if (!ids.includes(child.id)) child.erase();
    else if (child.id === MUXING_APP || child.id === WRITING_APP) parent.file.overwrite(child.body, child.end);
  }
}

function cleanIndex(index: EbmlElement): void {
  for (const entry of index.listChildren()) {
    const target = entry.id === SEEK ? entry.find(SEEK_ID)?.readNumber() : undefined;
    if (![SEEK_HEAD, INFO, TRACKS, CUES, CLUSTER].includes(target ?? 0)) entry.erase();
  }
}

function tryKeepTrack(track: EbmlElement, tracks: KeptTracks): boolean {
  const number = track.find(TRACK_NUMBER);
  const name = track.find(CODEC_ID);
  requireIntact(number && name && name.size <= MAX_CODEC_BYTES);
  const codec = track.file.readText(name.body, name.size).replace(/\0+$/, "");
  if (!/^[AV]_/.test(codec)) return false;
  if (codec.startsWith("V") && !VIDEO_CODECS.includes(codec)) throw refuseCodec();
  keepOnly(track, TRACK_PARTS);
  const settings = track.find(CODEC_PRIVATE);
  tracks.set(number.readNumber(), settings && cleanSettings(codec, settings));
  return true;
}

function cleanSettings(codec: string, { file, body, end, size }: EbmlElement): NalUnits | undefined {
  if (codec === "A_FLAC") requireBareFlacHeader(size);
  if (codec === "A_VORBIS") eraseVorbisComments(file, body, end);
  return codec === AVC || codec === HEVC ? readNalUnits(file, body, codec === HEVC) : undefined;
}

function cleanCluster(cluster: EbmlElement, tracks: KeptTracks): void {
  const { file } = cluster;
  const [checksum, time] = cluster.listChildren();
  let cleanedEnd = cluster.body;
  // A checksum must go, since the blocks may change. Players expect the timestamp first, so it takes that place.
  if (checksum?.id === CHECKSUM && time?.id === TIMESTAMP) {
    const swapped = concat(file.read(time.start, time.end - time.start), createVoid(time.start - checksum.start));
    file.overwrite(checksum.start, time.end, swapped);
    cleanedEnd = time.start;
  }
  for (const part of cluster.listChildren()) if (part.start >= cleanedEnd) cleanClusterPart(part, tracks);
}

function cleanClusterPart(part: EbmlElement, tracks: KeptTracks): void {
  const { file, id } = part;
  if (id === TIMESTAMP) return;
  if (id !== SIMPLE_BLOCK && id !== BLOCK_GROUP) return part.erase();
  const block = id === SIMPLE_BLOCK ? part : part.find(BLOCK);
  if (!block) return part.erase();
  const track = readVariableNumber(file, block.body);
  if (!tracks.has(track)) return part.erase();

  if (id === BLOCK_GROUP) keepOnly(part, GROUP_PARTS);
  const units = tracks.get(track);
  // The track's number, a time of two bytes and the flags precede the frame.
  const frame = block.body + measureNumber(file, block.body) + 3;
  // Browsers record H.264 with start codes in place of lengths. Such a frame stays as it is.
  if (units && (file.readByte(frame - 1) & LACING_FLAGS) === 0) tryCleanFrame(file, units, frame, block.end);
}

// Keeps a movie's tracks of pictures and sound, and in them the boxes that a player needs: ISO/IEC 14496-12 §8.
// All other tracks go: a drone or an action camera records its route as subtitles or as data.
import { type Box, Fields, select, VERSION_SIZE } from "./box.ts";
import { requireIntact, Uncleanable } from "./edits.ts";
import { cleanFragments } from "./fragments.ts";
import { cleanFormat, measureChunk, type TrackFormat } from "./track-format.ts";
import type { UsedBytes } from "./used-bytes.ts";

/** The version, the flags and the count, which precede the entries of a list. */
const LIST_HEADER_SIZE = 8;

/** Where a handler's kind ends. Its maker and its name follow. */
const HANDLER_SIZE = 12;

const SELF_CONTAINED_FLAG = 1;
const RUN_SIZE = 12;
const TABLES = "stsd stts ctts cslg stsc stsz stco co64 stss stps sdtp sgpd sbgp".split(" ");

/** Plans the changes of a movie's header and fragments, and notes where the samples lie. */
export function cleanTracks(movie: Box, fragments: Box[], used: UsedBytes): void {
  const formats = new Map<number, TrackFormat>();
  for (const track of select(movie.keepOnly(["mvhd", "trak", "mvex"]), "trak")) {
    const kind = readKind(track.get("mdia").get("hdlr"));
    if (["vide", "soun", "pict", "auxv"].includes(kind)) {
      const header = track.get("tkhd");
      const id = header.readNumber(VERSION_SIZE + clearTimes(header), 4);
      formats.set(id, cleanTrack(track, kind === "soun", used));
    } else {
      track.erase();
    }
  }
  requireIntact(formats.size > 0);
  clearTimes(movie.get("mvhd"));
  cleanFragments(movie.find("mvex"), fragments, formats, used);
}

/** What a handler handles, such as `vide`. */
export function readKind(handler: Box): string {
  return handler.file.readText(handler.body + HANDLER_SIZE - 4, 4);
}

/** Erases a handler's maker and name. */
export function clearName(handler: Box | undefined): void {
  handler?.clear(HANDLER_SIZE);
}

/** Refuses a file whose data lies in other files, which it names by their paths. */
export function cleanLocations(information: Box | undefined): void {
  information?.keepOnly(["dref"]);
  for (const location of information?.get("dref").listChildren(LIST_HEADER_SIZE) ?? []) {
    if (!new Fields(location).hasFlag(SELF_CONTAINED_FLAG)) throw new Uncleanable("it refers to other files");
    location.clear(VERSION_SIZE);
  }
}

function cleanTrack(track: Box, isSound: boolean, used: UsedBytes): TrackFormat {
  track.keepOnly(["tkhd", "tref", "edts", "mdia"]);
  track.find("edts")?.keepOnly(["elst"]);
  // Only transparency needs a reference. Others name chapters or time codes, whose tracks are gone.
  const references = track.find("tref");
  if (references?.listChildren().some(({ type }) => type !== "auxl" && type !== "prem")) references.erase();

  const media = track.get("mdia");
  media.keepOnly(["mdhd", "hdlr", "minf"]);
  clearTimes(media.get("mdhd"));
  clearName(media.get("hdlr"));

  const information = media.get("minf");
  information.keepOnly(["vmhd", "smhd", "hdlr", "dinf", "stbl"]);
  clearName(information.find("hdlr"));
  cleanLocations(information.find("dinf"));

  const tables = information.get("stbl");
  tables.keepOnly(TABLES);
  const entries = tables.get("stsd").listChildren(LIST_HEADER_SIZE);
  const [format] = entries.map((entry) => cleanFormat(entry, isSound));
  requireIntact(format);
  addSamples(tables, format, used);
  return format;
}

/** Clears the times of creation and of change, and returns their size. */
function clearTimes(header: Box): number {
  const size = header.version === 0 ? 8 : 16;
  header.clear(VERSION_SIZE, size);
  return size;
}

/**
 * Finds a track's samples (§8.7). They lie in chunks: one table gives each chunk's offset, one the number of samples in
 * each run of chunks, and one each sample's size, unless all have the same.
 */
function addSamples(tables: Box, format: TrackFormat, used: UsedBytes): void {
  const offsetTable = tables.find("co64") ?? tables.get("stco");
  const offsets = new Fields(offsetTable);
  const sizes = new Fields(tables.get("stsz"));
  const commonSize = sizes.read(4);
  let samplesLeft = sizes.read(4);
  for (const stated of countSamples(tables.get("stsc"), offsets.read(4))) {
    let at = offsets.read(offsetTable.type === "co64" ? 8 : 4);
    const count = Math.min(stated, samplesLeft);
    samplesLeft -= count;
    if (commonSize > 0 && !format.units) {
      used.addSample(at, measureChunk(format, count, commonSize), format);
      continue;
    }
    for (let i = 0; i < count; i++) {
      const size = commonSize || sizes.read(4);
      used.addSample(at, size, format);
      at += size;
    }
  }
}

/** Yields the number of samples in each chunk. A run is its first chunk, that number, and a format. */
function* countSamples(runs: Box, chunks: number): Generator<number> {
  const runsEnd = LIST_HEADER_SIZE + runs.readNumber(VERSION_SIZE, 4) * RUN_SIZE;
  let next = LIST_HEADER_SIZE;
  let count = 0;
  for (let chunk = 1; chunk <= chunks; chunk++) {
    for (; next < runsEnd && runs.readNumber(next, 4) <= chunk; next += RUN_SIZE) count = runs.readNumber(next + 4, 4);
    yield count;
  }
}

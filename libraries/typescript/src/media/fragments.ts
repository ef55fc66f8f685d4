// Cleans the fragments in which browsers and live recorders write a movie: ISO/IEC 14496-12 §8.8.
import { type Box, Fields, select, VERSION_SIZE } from "./box.ts";
import { requireIntact } from "./edits.ts";
import type { TrackFormat } from "./track-format.ts";
import type { UsedBytes } from "./used-bytes.ts";

// The flags of a track fragment's header.
const HAS_BASE_OFFSET = 0x1;
const HAS_FORMAT = 0x2;
const HAS_DEFAULT_DURATION = 0x8;
const HAS_DEFAULT_SIZE = 0x10;
const IS_BASED_ON_FRAGMENT = 0x20000;

// The flags of a run of samples.
const HAS_OFFSET = 0x1;
const HAS_FIRST_FLAGS = 0x4;
const HAS_DURATIONS = 0x100;
const HAS_SIZES = 0x200;
const HAS_FLAGS = 0x400;
const HAS_TIME_OFFSETS = 0x800;

/** `defaults` is the box `mvex`. `formats` are those of the tracks that stay, by their ids. */
export function cleanFragments(
  defaults: Box | undefined,
  fragments: Box[],
  formats: Map<number, TrackFormat>,
  used: UsedBytes,
): void {
  const sizes = new Map<number, number>();
  for (const track of select(defaults?.keepOnly(["mehd", "trex"]) ?? [], "trex")) {
    const id = track.readNumber(VERSION_SIZE, 4);
    sizes.set(id, track.readNumber(VERSION_SIZE + 12, 4));
    if (!formats.has(id)) track.erase();
  }
  for (const fragment of fragments) {
    // A track that states no offset begins where the previous one ends, which an erased one no longer tells.
    let previousEnd: number | undefined = fragment.start;
    for (const track of select(fragment.keepOnly(["mfhd", "traf"]), "traf")) {
      const header = new Fields(track.get("tfhd"));
      const id = header.read(4);
      const format = formats.get(id);
      if (!format) {
        track.erase();
        previousEnd = undefined;
        continue;
      }
      const origin: number | undefined =
        header.readIf(HAS_BASE_OFFSET, 8) ?? (header.hasFlag(IS_BASED_ON_FRAGMENT) ? fragment.start : previousEnd);
      requireIntact(origin !== undefined);
      header.readIf(HAS_FORMAT, 4);
      header.readIf(HAS_DEFAULT_DURATION, 4);
      const size = header.readIf(HAS_DEFAULT_SIZE, 4) ?? sizes.get(id) ?? 0;
      previousEnd = addRuns(track, origin, size, format, used);
    }
  }
}

/** Returns where the last run ends. */
function addRuns(track: Box, origin: number, defaultSize: number, format: TrackFormat, used: UsedBytes): number {
  let at = origin;
  for (const box of select(track.keepOnly(["tfhd", "tfdt", "trun", "sdtp", "sgpd", "sbgp"]), "trun")) {
    const run = new Fields(box);
    const count = run.read(4);
    // The offset is signed.
    if (run.hasFlag(HAS_OFFSET)) at = origin + (run.read(4) | 0);
    run.readIf(HAS_FIRST_FLAGS, 4);
    for (let i = 0; i < count; i++) {
      run.readIf(HAS_DURATIONS, 4);
      const size = run.readIf(HAS_SIZES, 4) ?? defaultSize;
      run.readIf(HAS_FLAGS, 4);
      run.readIf(HAS_TIME_OFFSETS, 4);
      used.addSample(at, size, format);
      at += size;
    }
  }
  return at;
}

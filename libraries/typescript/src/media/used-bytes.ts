// The ranges of an ISO base media file that its tracks and pictures use. A car's camera writes its positions between the
// frames, where no table points, and an editor may leave a whole earlier header there.
import type { Box } from "./box.ts";
import { type FileEdits, refuseCodec, requireIntact } from "./edits.ts";
import { tryCleanFrame } from "./nal-units.ts";
import type { TrackFormat } from "./track-format.ts";

/** Four days of video at 60 frames a second. */
const MAX_RANGES = 20_000_000;

/** Collects the ranges, and then erases all others. */
export class UsedBytes {
  readonly #file: FileEdits;
  readonly #ranges: { start: number; end: number }[] = [];
  #count = 0;
  #sampleBytes = 0;

  constructor(file: FileEdits) {
    this.#file = file;
  }

  add(start: number, length: number): void {
    this.#file.requireWithin(start, length);
    this.#count++;
    requireIntact(this.#count <= MAX_RANGES);
    if (length === 0) return;
    const last = this.#ranges.at(-1);
    if (last?.end === start) last.end += length;
    else this.#ranges.push({ start, end: start + length });
  }

  /** Adds one or more samples of a track, and cleans them if they are a frame of H.264 or HEVC. */
  addSample(start: number, length: number, { codec, units }: TrackFormat): void {
    const file = this.#file;
    this.add(start, length);
    // Samples do not overlap, so this bounds the work on a file whose tables say that they do.
    this.#sampleBytes += length;
    requireIntact(this.#sampleBytes <= file.length);
    // MP4 calls Motion JPEG by the name of MPEG-4. Each of its frames is a file with metadata of its own.
    if (codec === "mp4v" && ["\xFF\xD8", "\x89P"].includes(file.readText(start, 2))) throw refuseCodec();
    requireIntact(!units || tryCleanFrame(file, units, start, start + length));
  }

  /** Overwrites all other bytes of the boxes that hold data. Every range must lie in one of them. */
  eraseRest(boxes: Box[]): void {
    const ranges = this.#ranges.sort((a, b) => a.start - b.start);
    let next = 0;
    for (const box of boxes.toSorted((a, b) => a.start - b.start)) {
      let at = box.body;
      for (; next < ranges.length && ranges[next]!.start < box.end; next++) {
        const { start, end } = ranges[next]!;
        requireIntact(start >= box.body && end <= box.end);
        if (start > at) this.#file.overwrite(at, start);
        at = Math.max(at, end);
      }
      this.#file.overwrite(at, box.end);
    }
    requireIntact(next === ranges.length);
  }
}

// A file, and the changes that are planned for it.

/** A picture, video or sound whose metadata cannot be removed. The message says why. */
export class Uncleanable extends Error {}

/** The most changes, and the most parts in one list. A video may need a change in each frame. */
export const MAX_PARTS = 1_000_000;

/** The most bytes that a parser reads at once. */
export const MAX_READ_BYTES = 16 << 20;

const NOTHING = new Uint8Array();

/** Zeros follow `bytes` up to `newLength`. */
type Edit = { start: number; end: number; bytes: Uint8Array; newLength: number };

/** Refuses the file unless its structure meets a condition. */
export function requireIntact(condition: unknown): asserts condition {
  if (!condition) throw new Uncleanable("it is damaged or incomplete");
}

/** The error for a track or a picture whose coding may hide metadata. */
export function refuseCodec(): Uncleanable {
  return new Uncleanable("it has a codec that is not supported");
}

/** One character for each byte. */
export function toLatin1(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += String.fromCharCode(byte);
  return text;
}

/** One byte for each character. */
export function fromLatin1(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

/** A method throws Uncleanable if its range is not within the file. */
export class FileEdits {
  readonly length: number;
  /** By how many bytes the changes so far shorten the file. */
  removedBytes = 0;
  readonly #file: Uint8Array<ArrayBuffer>;
  readonly #edits: Edit[] = [];

  constructor(file: Uint8Array<ArrayBuffer>) {
    this.#file = file;
    this.length = file.length;
  }

  get isEmpty(): boolean {
    return this.#edits.length === 0;
  }

  requireWithin(offset: number, length: number): void {
    requireIntact(offset >= 0 && length >= 0 && length <= this.length - offset);
  }

  read(offset: number, count: number): Uint8Array {
    this.requireWithin(offset, count);
    requireIntact(count <= MAX_READ_BYTES);
    return this.readAtMost(offset, count);
  }

  /** Returns fewer bytes at the end of the file. */
  readAtMost(offset: number, count: number): Uint8Array {
    return this.#file.subarray(offset, offset + count);
  }

  /** Returns one character for each byte, and fewer at the end of the file. */
  readText(offset: number, count: number): string {
    return toLatin1(this.readAtMost(offset, count));
  }

  readByte(offset: number): number {
    this.requireWithin(offset, 1);
    return this.#file[offset]!;
  }

  /** Reads an unsigned big-endian number. */
  readNumber(offset: number, size: number): number {
    this.requireWithin(offset, size);
    let value = 0;
    for (let at = offset; at < offset + size; at++) value = value * 256 + this.#file[at]!;
    requireIntact(value <= Number.MAX_SAFE_INTEGER);
    return value;
  }

  /** Reads an unsigned little-endian number. */
  readLittleEndian(offset: number, size = 4): number {
    return this.read(offset, size).reduceRight((value, byte) => value * 256 + byte, 0);
  }

  /** Returns the offset of the next such byte, or -1. */
  find(byte: number, from: number): number {
    return this.#file.indexOf(byte, from);
  }

  delete(start: number, end: number): void {
    this.replace(start, end, NOTHING);
  }

  /** Plans nothing if the file already has these bytes, so that cleaning twice changes nothing. */
  replace(start: number, end: number, bytes: Uint8Array): void {
    this.requireWithin(start, end - start);
    if (end - start === bytes.length && this.#has(start, bytes)) return;
    this.#add({ start, end, bytes, newLength: bytes.length });
  }

  /** Replaces a range by some bytes and then zeros, for formats in which no offset may move. */
  overwrite(start: number, end: number, bytes: Uint8Array = NOTHING): void {
    this.requireWithin(start, end - start);
    requireIntact(bytes.length <= end - start);
    if (this.#has(start, bytes) && this.#isZero(start + bytes.length, end)) return;
    this.#add({ start, end, bytes, newLength: end - start });
  }

  /**
   * Returns the parts of the changed file. A change of equal length is made in the bytes that this was given, since a
   * Blob of many parts is slow. Changes overlap only if the file's parts do.
   */
  apply(): Uint8Array<ArrayBuffer>[] {
    const parts: Uint8Array<ArrayBuffer>[] = [];
    let copied = 0;
    let changed = 0;
    for (const { start, end, bytes, newLength } of this.#edits.sort((a, b) => a.start - b.start)) {
      requireIntact(start >= changed);
      changed = end;
      if (newLength === end - start) {
        this.#file.fill(0, start, end).set(bytes, start);
      } else {
        parts.push(this.#file.subarray(copied, start), bytes.slice());
        copied = end;
      }
    }
    return [...parts, this.#file.subarray(copied)];
  }

  #has(start: number, bytes: Uint8Array): boolean {
    return bytes.every((byte, i) => byte === this.#file[start + i]);
  }

  #isZero(start: number, end: number): boolean {
    for (let at = start; at < end; at++) if (this.#file[at] !== 0) return false;
    return true;
  }

  #add(edit: Edit): void {
    requireIntact(this.#edits.length < MAX_PARTS);
    this.#edits.push(edit);
    this.removedBytes += edit.end - edit.start - edit.newLength;
  }
}

// The elements of a Matroska or WebM file: RFC 8794.
import { type FileEdits, requireIntact } from "./edits.ts";

const VOID_ID = 0xec;

/** The offsets count from the start of the file. */
export class EbmlElement {
  readonly file: FileEdits;
  readonly id: number;
  readonly start: number;
  readonly body: number;
  readonly end: number;
  /** Whether its size is unknown, as a live recorder leaves it. It then ends with its parent. */
  readonly isOpen: boolean;

  constructor(file: FileEdits, start: number, parentEnd: number) {
    const idSize = measureNumber(file, start);
    requireIntact(idSize <= 4);
    const sizeAt = start + idSize;
    const digits = file.read(sizeAt, measureNumber(file, sizeAt));
    this.file = file;
    this.id = file.readNumber(start, idSize);
    this.start = start;
    this.body = sizeAt + digits.length;
    this.isOpen = digits.every((digit, i) => digit === (i === 0 ? 0xff >> (digits.length - 1) : 0xff));
    this.end = this.isOpen ? parentEnd : this.body + readVariableNumber(file, sizeAt);
    requireIntact(this.body <= this.end && this.end <= parentEnd);
  }

  get size(): number {
    return this.end - this.body;
  }

  /** Yields the elements within this one. Those within an open child follow it as its siblings. */
  *listChildren(): Generator<EbmlElement> {
    for (let at = this.body; at < this.end;) {
      const child = new EbmlElement(this.file, at, this.end);
      yield child;
      at = child.isOpen ? child.body : child.end;
    }
  }

  find(id: number): EbmlElement | undefined {
    for (const child of this.listChildren()) if (child.id === id) return child;
    return undefined;
  }

  readNumber(): number {
    return this.file.readNumber(this.body, this.size);
  }

  /** Makes this an element of zeros that players skip. It keeps its size, so that indexes stay right. */
  erase(): void {
    requireIntact(!this.isOpen);
    if (this.id === VOID_ID) this.file.overwrite(this.body, this.end);
    else this.file.overwrite(this.start, this.end, createVoid(this.end - this.start));
  }
}

/** Returns the length of a variable-size number, which its leading zeros tell. */
export function measureNumber(file: FileEdits, at: number): number {
  const size = Math.clz32(file.readByte(at)) - 23;
  requireIntact(size <= 8);
  return size;
}

/** Reads a variable-size number, without the bit that marks its length. */
export function readVariableNumber(file: FileEdits, at: number): number {
  const size = measureNumber(file, at);
  return (file.readByte(at) & (0xff >> size)) * 256 ** (size - 1) + file.readNumber(at + 1, size - 1);
}

/** Returns the header of an element that players skip, and that has a length in all. */
export function createVoid(length: number): Uint8Array {
  const digits = Math.min(length - 1, 8);
  const header = new Uint8Array(1 + digits);
  header[0] = VOID_ID;
  for (let i = 0; i < digits; i++) header[digits - i] = Math.floor((length - header.length) / 256 ** i);
  header[1]! |= 0x100 >> digits;
  return header;
}

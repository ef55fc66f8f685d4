// The boxes of an ISO base media file: ISO/IEC 14496-12 §4.2.
import { type FileEdits, fromLatin1, MAX_PARTS, requireIntact } from "./edits.ts";

/** The version and the flags, with which the content of many boxes begins. */
export const VERSION_SIZE = 4;

const HEADER_SIZE = 8;

/** The offsets count from the start of the file. `skipped` is the bytes of the content that precede the children. */
export class Box {
  readonly file: FileEdits;
  readonly type: string;
  readonly start: number;
  /** Where the content begins. */
  readonly body: number;
  readonly end: number;

  private constructor(file: FileEdits, start: number, body: number, end: number) {
    this.file = file;
    this.type = file.readText(start + 4, 4);
    this.start = start;
    this.body = body;
    this.end = end;
  }

  /** Reads the header at an offset. Returns undefined unless a box fits between there and the end. */
  static tryRead(file: FileEdits, start: number, end: number): Box | undefined {
    if (end - start < HEADER_SIZE) return undefined;
    let body = start + HEADER_SIZE;
    let size = file.readNumber(start, 4);
    if (size === 0) {
      size = end - start;
    } else if (size === 1) {
      if (end - body < 8 || file.readNumber(body, 2) !== 0) return undefined;
      size = file.readNumber(body, 8);
      body += 8;
    }
    return size >= body - start && size <= end - start ? new Box(file, start, body, start + size) : undefined;
  }

  get version(): number {
    return this.readNumber(0, 1);
  }

  /** Fewer bytes than a header may remain, as QuickTime ends some lists with zeros. */
  listChildren(skipped = 0): Box[] {
    const children: Box[] = [];
    let at = this.body + skipped;
    while (children.length < MAX_PARTS) {
      const child = Box.tryRead(this.file, at, this.end);
      if (!child) break;
      children.push(child);
      at = child.end;
    }
    requireIntact(at <= this.end && this.end - at < HEADER_SIZE);
    return children;
  }

  /** Returns the child of a type, if there is one. A second one would escape its cleaning. */
  find(type: string, skipped = 0): Box | undefined {
    const found = select(this.listChildren(skipped), type);
    requireIntact(found.length <= 1);
    return found[0];
  }

  /** Returns the one child of a type. */
  get(type: string, skipped = 0): Box {
    const found = this.find(type, skipped);
    requireIntact(found);
    return found;
  }

  /** Erases the children of all other types, and returns those that stay. */
  keepOnly(types: string[], skipped = 0): Box[] {
    const children = this.listChildren(skipped);
    for (const child of children) if (!types.includes(child.type)) child.erase();
    return children.filter(({ type }) => types.includes(type));
  }

  /** Reads a big-endian number, at an offset within the content. */
  readNumber(offset: number, size: number): number {
    requireIntact(this.body + offset + size <= this.end);
    return this.file.readNumber(this.body + offset, size);
  }

  /** Overwrites a range of the content with zeros, by default up to its end. */
  clear(offset: number, size = this.end - this.body - offset): void {
    requireIntact(this.body + offset + size <= this.end);
    this.file.overwrite(this.body + offset, this.body + offset + size);
  }

  /** Makes this a box of zeros that players skip. It keeps its size, since samples are found by their offsets. */
  erase(): void {
    this.file.overwrite(this.start + 4, this.start + HEADER_SIZE, fromLatin1("free"));
    this.clear(0);
  }
}

/** Reads, in order, the big-endian numbers that follow a box's version and flags. */
export class Fields {
  readonly #box: Box;
  readonly #flags: number;
  #offset = VERSION_SIZE;

  constructor(box: Box) {
    this.#box = box;
    this.#flags = box.readNumber(1, 3);
  }

  hasFlag(flag: number): boolean {
    return (this.#flags & flag) !== 0;
  }

  read(size: number): number {
    this.#offset += size;
    return this.#box.readNumber(this.#offset - size, size);
  }

  /** Reads a field that is present only if the box has a flag. */
  readIf(flag: number, size: number): number | undefined {
    return this.hasFlag(flag) ? this.read(size) : undefined;
  }
}

/** The boxes of one type. */
export function select(boxes: Box[], type: string): Box[] {
  return boxes.filter((box) => box.type === type);
}

/** Lists a file's boxes. It ends before a vendor's trailer, which need not be a box, and before an appended file. */
export function listBoxes(file: FileEdits): Box[] {
  const boxes: Box[] = [];
  for (let box = Box.tryRead(file, 0, file.length); box; box = Box.tryRead(file, box.end, file.length)) {
    if (box.type === "ftyp" && boxes.some(({ type }) => type === "ftyp")) break;
    requireIntact(boxes.length < MAX_PARTS);
    boxes.push(box);
  }
  return boxes;
}

// IndexedDB's keys as bytes that sort alike: numbers before texts before arrays, and texts by UTF-16 code units.
// https://www.w3.org/TR/IndexedDB/#compare-two-keys. No store has dates or bytes as keys.

/** A key of a store or an index. */
export type StoreKey = number | string | StoreKey[];

/** Names the field that is a value's key. Dots lead into nested objects, and several paths make an array. */
export type KeyPath = string | string[];

/** Ends a text or an array, and sorts before all that could follow in it. */
const END = 0x00;
const NUMBER = 0x10;
const TEXT = 0x30;
const ARRAY = 0x50;

/** A code unit below this takes one byte. Any other follows the marker in two. */
const NARROW_LIMIT = 0x7f;
const WIDE_MARKER = 0x80;

const NUMBER_BYTES = 8;
const SIGN_BIT = 1n << 63n;

/** Whether a value can be a key. An index leaves out the records whose field cannot. */
export function isKey(value: unknown): value is StoreKey {
  if (typeof value === "number") return !Number.isNaN(value);
  return typeof value === "string" || (Array.isArray(value) && value.every(isKey));
}

/** Reads the field that a path names, if there is one. */
export function readPath(value: unknown, path: KeyPath): unknown {
  if (Array.isArray(path)) return path.map((one) => readPath(value, one));
  return path.split(".").reduce((inner, name) => (inner as Record<string, unknown> | undefined)?.[name], value);
}

/** Encodes a key. Throws a DataError if the value is none. */
export function encodeKey(key: unknown): Uint8Array {
  if (!isKey(key)) throw new DOMException("The value is not a valid key.", "DataError");
  const bytes: number[] = [];
  write(bytes, key);
  return Uint8Array.from(bytes);
}

/** Decodes what `encodeKey` has written. */
export function decodeKey(bytes: Uint8Array): StoreKey {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let offset = 0;

  function readUnit(): string {
    const first = view.getUint8(offset++);
    if (first !== WIDE_MARKER) return String.fromCharCode(first - 1);
    offset += 2;
    return String.fromCharCode(view.getUint16(offset - 2));
  }

  function readUntilEnd<T>(readItem: () => T): T[] {
    const items: T[] = [];
    while (view.getUint8(offset) !== END) items.push(readItem());
    offset++;
    return items;
  }

  function read(): StoreKey {
    const type = view.getUint8(offset++);
    if (type === TEXT) return readUntilEnd(readUnit).join("");
    if (type === ARRAY) return readUntilEnd(read);
    offset += NUMBER_BYTES;
    return fromSortable(view.getBigUint64(offset - NUMBER_BYTES));
  }

  return read();
}

function write(bytes: number[], key: StoreKey): void {
  if (typeof key === "number") {
    bytes.push(NUMBER, ...toSortable(key));
  } else if (typeof key === "string") {
    bytes.push(TEXT);
    for (let i = 0; i < key.length; i++) {
      const unit = key.charCodeAt(i);
      if (unit < NARROW_LIMIT) bytes.push(unit + 1);
      else bytes.push(WIDE_MARKER, unit >> 8, unit & 0xff);
    }
    bytes.push(END);
  } else {
    bytes.push(ARRAY);
    for (const item of key) write(bytes, item);
    bytes.push(END);
  }
}

/** The bits of a float sort as its magnitude does, so those of a negative one are inverted. */
function toSortable(number: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(NUMBER_BYTES));
  view.setFloat64(0, number === 0 ? 0 : number);
  const bits = view.getBigUint64(0);
  view.setBigUint64(0, bits & SIGN_BIT ? ~bits : bits | SIGN_BIT);
  return new Uint8Array(view.buffer);
}

function fromSortable(bits: bigint): number {
  const view = new DataView(new ArrayBuffer(NUMBER_BYTES));
  view.setBigUint64(0, bits & SIGN_BIT ? bits ^ SIGN_BIT : ~bits);
  return view.getFloat64(0);
}

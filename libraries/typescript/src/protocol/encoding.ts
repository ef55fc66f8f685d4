// The notation of docs/spec/encoding.md: big-endian numbers, and lengths before their bytes.
import { sha256 as hash } from "@noble/hashes/sha2.js";
import { concatBytes } from "@noble/hashes/utils.js";

export { bytesToHex as toHex, hexToBytes as fromHex } from "@noble/hashes/utils.js";

/** Bytes or claims that break the specification, or that contradict a proof. */
export class Invalid extends Error {}

/** Throws Invalid unless the condition holds. */
export function ensure(condition: unknown, reason: string): asserts condition {
  if (!condition) throw new Invalid(reason);
}

/** Joins byte arrays. */
export const concat = (...parts: Uint8Array[]): Uint8Array<ArrayBuffer> => concatBytes(...parts);

/** Hashes the concatenation of the parts. */
export const sha256 = (...parts: Uint8Array[]): Uint8Array => hash(concat(...parts));

/** Encodes a string without a length. */
export const utf8 = (value: string): Uint8Array => new TextEncoder().encode(value);

// The writers have the names of the specification's types.
export const u8 = (value: number): Uint8Array => Uint8Array.of(value);
export const u16 = (value: number): Uint8Array => Uint8Array.of(value >>> 8, value);
export const u32 = (value: number): Uint8Array => concat(u16(value >>> 16), u16(value));
export const u64 = (value: bigint): Uint8Array => concat(u32(Number(value >> 32n)), u32(Number(value & 0xffffffffn)));
export const text = (value: string): Uint8Array => concat(u16(utf8(value).length), utf8(value));

/** What a signature covers: docs/spec/encoding.md#signing. */
export const frame = (domain: string, chainId: string, body: Uint8Array): Uint8Array<ArrayBuffer> =>
  concat(text(domain), text(chainId), body);

/** Negative if `a` sorts before `b`. */
export function compare(a: Uint8Array, b: Uint8Array): number {
  for (const [i, byte] of a.entries()) {
    const other = b[i] ?? -1;
    if (byte !== other) return byte - other;
  }
  return a.length - b.length;
}

/** Compares public data; it does not run in constant time. */
export const equal = (a: Uint8Array, b: Uint8Array): boolean => compare(a, b) === 0;

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Reads fields in order. Throws Invalid if the input ends early, or if a length is above its limit. */
export class Reader {
  #rest: Uint8Array;

  constructor(input: Uint8Array) {
    this.#rest = input;
  }

  raw(length: number): Uint8Array {
    ensure(length <= this.#rest.length, "the input ends early");
    const bytes = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return bytes;
  }

  u8(): number {
    return this.#view(1).getUint8(0);
  }

  u16(): number {
    return this.#view(2).getUint16(0);
  }

  u32(): number {
    return this.#view(4).getUint32(0);
  }

  u64(): bigint {
    return this.#view(8).getBigUint64(0);
  }

  flag(): boolean {
    return atMost(1, this.u8()) === 1;
  }

  hash(): Uint8Array {
    return this.raw(32);
  }

  bytes(limit: number): Uint8Array {
    return this.raw(atMost(limit, this.u32()));
  }

  list<T>(limit: number, readItem: () => T): T[] {
    return Array.from({ length: atMost(limit, this.u32()) }, readItem);
  }

  optional<T>(readItem: () => T): T | undefined {
    return this.flag() ? readItem() : undefined;
  }

  text(limit: number): string {
    const bytes = this.raw(atMost(limit, this.u16()));
    try {
      return decoder.decode(bytes);
    } catch {
      throw new Invalid("a text is not UTF-8");
    }
  }

  /** Returns a value together with the bytes that encode it, because hashes cover those bytes. */
  capture<T>(read: () => T): { value: T; bytes: Uint8Array } {
    const start = this.#rest;
    const value = read();
    return { value, bytes: start.subarray(0, start.length - this.#rest.length) };
  }

  end(): void {
    ensure(this.#rest.length === 0, "bytes are left over");
  }

  #view(length: number): DataView {
    const bytes = this.raw(length);
    return new DataView(bytes.buffer, bytes.byteOffset, length);
  }
}

/** Returns the value, or throws Invalid if it is above the limit. */
export function atMost(limit: number, value: number): number {
  ensure(value <= limit, `a field holds ${value}, but its limit is ${limit}`);
  return value;
}

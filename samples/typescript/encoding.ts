// The notation of docs/spec/encoding.md: big-endian numbers, and lengths before their bytes.
import { createHash } from "node:crypto";

export function ensure(condition: unknown, reason: string): asserts condition {
  if (!condition) throw new Error(reason);
}

export const concat = (...parts: Uint8Array[]): Buffer => Buffer.concat(parts);
export const sha256 = (...parts: Uint8Array[]): Buffer => createHash("sha256").update(concat(...parts)).digest();

export const u8 = (value: number): Buffer => Buffer.of(value);
export const u16 = (value: number): Buffer => concat(u8(value >>> 8), u8(value & 0xff));
export const u32 = (value: number): Buffer => concat(u16(value >>> 16), u16(value & 0xffff));
export const u64 = (value: bigint): Buffer => concat(u32(Number(value >> 32n)), u32(Number(value & 0xffffffffn)));
export const text = (value: string): Buffer => concat(u16(Buffer.byteLength(value)), Buffer.from(value));

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Reads fields in order. Throws if the input ends early, or if a length is above its limit. */
export class Reader {
  #rest: Buffer;

  constructor(input: Buffer) {
    this.#rest = input;
  }

  raw(length: number): Buffer {
    ensure(length <= this.#rest.length, "the input ends early");
    const bytes = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return bytes;
  }

  u8 = (): number => this.raw(1).readUInt8();
  u16 = (): number => this.raw(2).readUInt16BE();
  u32 = (): number => this.raw(4).readUInt32BE();
  u64 = (): bigint => this.raw(8).readBigUInt64BE();
  hash = (): Buffer => this.raw(32);
  bytes = (limit: number): Buffer => this.raw(atMost(limit, this.u32()));
  text = (limit: number): string => utf8.decode(this.raw(atMost(limit, this.u16())));
  list = <T>(limit: number, item: () => T): T[] => Array.from({ length: atMost(limit, this.u32()) }, item);

  /** Returns a value together with the bytes that encode it, because hashes cover those bytes. */
  capture<T>(read: () => T): [T, Buffer] {
    const start = this.#rest;
    const value = read();
    return [value, start.subarray(0, start.length - this.#rest.length)];
  }

  end(): void {
    ensure(this.#rest.length === 0, "bytes are left over");
  }
}

export function atMost(limit: number, value: number): number {
  ensure(value <= limit, `a field holds ${value}, but its limit is ${limit}`);
  return value;
}

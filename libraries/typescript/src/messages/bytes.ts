import { type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";
import { Invalid } from "../protocol/encoding.ts";

/** No bytes. */
export const EMPTY: Uint8Array = new Uint8Array();

/** Returns random bytes. */
export function randomBytes(length: number): Uint8Array<ArrayBuffer> {
  return crypto.getRandomValues(new Uint8Array(length));
}

/** Decodes a protobuf message, or throws Invalid. */
export function parse<Schema extends DescMessage>(schema: Schema, bytes: Uint8Array): MessageShape<Schema> {
  try {
    return fromBinary(schema, bytes);
  } catch {
    throw new Invalid(`the bytes are no ${schema.name}`);
  }
}

/** Splits a list into parts of a size. */
export function chunk<T>(items: T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));
}

import { type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";

/** Decodes the first frame of a gRPC-Web body. A refusal has none. */
export function decode<T extends DescMessage>(schema: T, body: Buffer): MessageShape<T> {
  return fromBinary(schema, body[0] === 0 ? body.subarray(5, 5 + body.readUInt32BE(1)) : new Uint8Array());
}

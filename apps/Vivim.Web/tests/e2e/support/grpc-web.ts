import {
  create,
  type DescMessage,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from "@bufbuild/protobuf";
import { encodeEnvelope } from "@connectrpc/connect/protocol";
import { trailerFlag } from "@connectrpc/connect/protocol-grpc-web";

/** Decodes the first frame of a gRPC-Web body. A refusal has none. */
export function decode<T extends DescMessage>(schema: T, body: Buffer): MessageShape<T> {
  return fromBinary(schema, body[0] === 0 ? body.subarray(5, 5 + body.readUInt32BE(1)) : new Uint8Array());
}

/** Encodes a successful gRPC-Web answer, for `route.fulfill`. */
export function encode<T extends DescMessage>(
  schema: T,
  message: MessageInitShape<T>,
): { contentType: string; body: Buffer } {
  const body = Buffer.concat([
    encodeEnvelope(0, toBinary(schema, create(schema, message))),
    encodeEnvelope(trailerFlag, Buffer.from("grpc-status: 0\r\n")),
  ]);
  return { contentType: "application/grpc-web+proto", body };
}

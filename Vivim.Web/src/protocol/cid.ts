// The CID of a file by the profile unixfs-v1-2025: docs/spec/content.md#one-file-one-cid.
import { base32nopad } from "@scure/base";
import { concat, ensure, sha256 } from "./encoding.ts";

const [RAW, DAG_PB] = [0x55, 0x70];
const LEAF_BYTES = 1 << 20;

/** A larger file would need a second level of nodes. */
export const MAX_FILE_BYTES = 1024 * LEAF_BYTES;

export const cidText = (cid: Uint8Array): string => `b${base32nopad.encode(cid).toLowerCase()}`;

const cidOfHash = (codec: number, hash: Uint8Array) => concat(Uint8Array.of(1, codec, 0x12, 32), hash);

// The protobuf of DAG-PB and UnixFS. Links stand before the data, which no protobuf library would write.
const varint = (value: number): Uint8Array =>
  value < 0x80 ? Uint8Array.of(value) : concat(Uint8Array.of(value | 0x80), varint(value >>> 7));
const number = (field: number, value: number) => concat(varint(field << 3), varint(value));
const bytes = (field: number, ...parts: Uint8Array[]) => concat(varint((field << 3) | 2), varint(concat(...parts).length), ...parts);

/** Holds only one leaf in memory at a time. */
export async function cidOf(file: Blob): Promise<string> {
  ensure(file.size <= MAX_FILE_BYTES, "the file is larger than 1 GiB");
  const leaves = [];
  for (let offset = 0; offset === 0 || offset < file.size; offset += LEAF_BYTES) {
    const leaf = await file.slice(offset, offset + LEAF_BYTES).arrayBuffer();
    leaves.push({ cid: cidOfHash(RAW, new Uint8Array(await crypto.subtle.digest("SHA-256", leaf))), size: leaf.byteLength });
  }
  if (leaves.length === 1) return cidText(leaves[0]!.cid);
  const links = leaves.map(({ cid, size }) => bytes(2, bytes(1, cid), bytes(2), number(3, size)));
  const data = bytes(1, number(1, 2), number(3, file.size), ...leaves.map(({ size }) => number(4, size)));
  return cidText(cidOfHash(DAG_PB, sha256(...links, data)));
}

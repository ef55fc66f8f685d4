// The CID of a file by the profile unixfs-v1-2025: docs/spec/content.md#one-file-one-cid.
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { base32nopad } from "@scure/base";
import { concat, ensure, sha256 } from "./encoding.ts";

const RAW = 0x55;
const DAG_PB = 0x70;
const SHA_256 = 0x12;
const UNIXFS_FILE = 2;
const LEAF_BYTES = 1 << 20;

/** A larger file would need a second level of nodes. */
export const MAX_FILE_BYTES = 1024 * LEAF_BYTES;

/** Formats a binary CID in base32. */
export const cidText = (cid: Uint8Array): string => `b${base32nopad.encode(cid).toLowerCase()}`;

type Leaf = { cid: Uint8Array; size: number };

/** Computes a file's CID. It holds only one leaf in memory at a time. */
export async function cidOf(file: Blob): Promise<string> {
  ensure(file.size <= MAX_FILE_BYTES, "the file is larger than 1 GiB");
  if (file.size <= LEAF_BYTES) {
    const leaf = await hashLeaf(file);
    return cidText(leaf.cid);
  }
  const leaves: Leaf[] = [];
  for (let offset = 0; offset < file.size; offset += LEAF_BYTES) {
    leaves.push(await hashLeaf(file.slice(offset, offset + LEAF_BYTES)));
  }
  return cidText(encodeCid(DAG_PB, sha256(encodeRoot(leaves, file.size))));
}

async function hashLeaf(chunk: Blob): Promise<Leaf> {
  const bytes = new Uint8Array(await chunk.arrayBuffer());
  // WebCrypto is faster, but exists only in a secure context.
  const hash = crypto.subtle ? new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)) : sha256(bytes);
  return { cid: encodeCid(RAW, hash), size: chunk.size };
}

function encodeCid(codec: number, hash: Uint8Array): Uint8Array {
  return concat(Uint8Array.of(1, codec, SHA_256, hash.length), hash);
}

/** DAG-PB puts the links (field 2) before the data (field 1), which generated protobuf code would not do. */
function encodeRoot(leaves: Leaf[], fileSize: number): Uint8Array {
  const root = new BinaryWriter();
  const data = new BinaryWriter();
  data.tag(1, WireType.Varint).uint32(UNIXFS_FILE);
  data.tag(3, WireType.Varint).uint32(fileSize);
  for (const { cid, size } of leaves) {
    const link = new BinaryWriter();
    link.tag(1, WireType.LengthDelimited).bytes(cid);
    link.tag(2, WireType.LengthDelimited).string("");
    link.tag(3, WireType.Varint).uint32(size);
    root.tag(2, WireType.LengthDelimited).bytes(link.finish());
    data.tag(4, WireType.Varint).uint32(size);
  }
  return root.tag(1, WireType.LengthDelimited).bytes(data.finish()).finish();
}

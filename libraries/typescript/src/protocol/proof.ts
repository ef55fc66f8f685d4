// Verifies a proof file without a network: docs/spec/encoding.md#proofs.
import { type Header, readCertified, verifyCertificate } from "./block.ts";
import { didKey } from "./did.ts";
import { atMost, ensure, equal, Invalid, Reader, sha256, toHex, utf8 } from "./encoding.ts";
import type { Genesis } from "./genesis.ts";
import { readReceiptProof, type ReceiptFact } from "./receipt.ts";
import { readSetChange, verifySetChange } from "./set-change.ts";
import { readStateProof, type StateFact } from "./state.ts";
import { sumPower } from "./validators.ts";

/** The block that certifies a file's facts, its signers, and the number of set changes that the file holds. */
export type SignedBasis = {
  height: bigint;
  timeMs: bigint;
  blockId: string;
  signers: string[];
  signedPower: bigint;
  totalPower: bigint;
  setChanges: number;
};

/** The final block that carries a file's facts, the work of the chain up to it, and the number of blocks on top. */
export type MinedBasis = { height: bigint; timeMs: bigint; blockId: string; totalWork: bigint; depth: number };

/** What a file's facts rest on. Its height is the block's, which is later than the facts'. */
export type Basis = SignedBasis | MinedBasis;

/** What a file proves about the chain after `height`. A valid file may prove something else than was asked. */
export type Facts<B = Basis> = {
  height: bigint;
  state: StateFact[];
  receipts: ReceiptFact[];
  rulesVersion: number;
  basis: B;
};

/** The first bytes of a proof file. */
export const MAGIC = utf8("VIVIMPRF");

/** The greatest size of a proof file. */
export const MAX_FILE_BYTES = 4 * 1024 * 1024;

const STATE_ENTRY = 1;
const RECEIPT_ENTRY = 2;

/** Throws Invalid if any part of the file is invalid. A mined chain's proofs need mined-proof.ts instead. */
export function verifyProof(genesis: Genesis, file: Uint8Array): Facts<SignedBasis> {
  // The validators of a mined chain make no blocks, so their signatures must prove nothing.
  ensure(!genesis.work, "a mined chain has no certificates");
  const reader = openProof(file);
  const { header, basis } = readTrustedHeader(reader, genesis);
  return readEntries(reader, header, header.height - 1n, basis);
}

/** Checks a file's size, magic and digest, and returns a reader of what lies between the last two. */
export function openProof(file: Uint8Array): Reader {
  ensure(file.length <= MAX_FILE_BYTES, "the file is larger than 4 MiB");
  ensure(equal(file.subarray(0, 8), MAGIC), "the file is not a proof file");
  ensure(equal(sha256(file.subarray(0, -32)), file.subarray(-32)), "the file is damaged");
  return new Reader(file.subarray(8, -32));
}

/** Verifies the rest of a file against a header's roots, which are of `height`. It supports state and receipt entries. */
export function readEntries<B>(
  reader: Reader,
  header: Pick<Header, "rulesVersion" | "stateRoot" | "receiptRoot">,
  height: bigint,
  basis: B,
): Facts<B> {
  const facts: Facts<B> = { height, state: [], receipts: [], rulesVersion: header.rulesVersion, basis };
  const count = atMost(1024, reader.u32());
  for (let i = 0; i < count; i++) {
    const kind = reader.u8();
    if (kind === STATE_ENTRY) {
      facts.state.push(readStateProof(reader, header.stateRoot));
    } else if (kind === RECEIPT_ENTRY) {
      facts.receipts.push(readReceiptProof(reader, facts.height, header.receiptRoot));
    } else {
      throw new Invalid(`this verifier knows no entry of the kind ${kind}`);
    }
  }
  reader.end();
  return facts;
}

/** Trust passes from the genesis' validators through each set change to the file's header. */
function readTrustedHeader(reader: Reader, genesis: Genesis): { header: Header; basis: SignedBasis } {
  const { chainId } = genesis;
  const last = readCertified(reader, chainId);
  const changes = reader.list(10_000, () => readSetChange(reader, chainId));

  let set = genesis.set;
  let trustedHeight = 0n;
  for (const change of changes) {
    verifySetChange(change, set, trustedHeight);
    trustedHeight = change.certified.header.height;
    set = change.next;
  }
  ensure(last.header.height > trustedHeight, "the header is not after the set changes");
  const signers = verifyCertificate(last, set);
  const basis: SignedBasis = {
    height: last.header.height,
    timeMs: last.header.timeMs,
    blockId: toHex(last.blockId),
    signers: signers.map(({ key }) => didKey(key)),
    signedPower: sumPower(signers),
    totalPower: set.power,
    setChanges: changes.length,
  };
  return { header: last.header, basis };
}

// Verifies a proof file without a network: docs/spec/encoding.md#proofs.
import { readCertified } from "./block.ts";
import { didKey } from "./did.ts";
import { ensure, equal, Reader, sha256, toHex, utf8 } from "./encoding.ts";
import type { Genesis } from "./genesis.ts";
import { readReceiptProof, type ReceiptFact } from "./receipt.ts";
import { readStateProof, type StateFact } from "./state.ts";
import { powerOf, readSet } from "./validators.ts";

/** What the facts of a file rest on: a block, the did:keys that have signed it, and the changes of validators since the genesis. */
export type Basis = {
  height: bigint;
  timeMs: bigint;
  blockId: string;
  signers: string[];
  signedPower: bigint;
  totalPower: bigint;
  setChanges: number;
};

/** What a file proves about the chain after `height`. A valid file may prove something else than was asked. */
export type Facts = { height: bigint; state: StateFact[]; receipts: ReceiptFact[]; basis: Basis };

const MAX_FILE_BYTES = 4 * 1024 * 1024;

/** Throws Invalid if any part of the file is invalid. It knows the entries of the kinds 1 and 2. */
export function verifyProof(genesis: Genesis, file: Uint8Array): Facts {
  ensure(file.length <= MAX_FILE_BYTES, "the file is larger than 4 MiB");
  ensure(equal(file.subarray(0, 8), utf8("VIVIMPRF")), "the file is not a proof file");
  ensure(equal(sha256(file.subarray(0, -32)), file.subarray(-32)), "the file is damaged");
  const reader = new Reader(file.subarray(8, -32));
  const { header, basis } = readTrustedHeader(reader, genesis);

  const facts: Facts = { height: header.height - 1n, state: [], receipts: [], basis };
  reader.list(1024, () => {
    const kind = reader.u8();
    ensure(kind === 1 || kind === 2, `this verifier knows no entry of the kind ${kind}`);
    if (kind === 1) facts.state.push(readStateProof(reader, header.stateRoot));
    else facts.receipts.push(readReceiptProof(reader, facts.height, header.receiptRoot));
  });
  reader.end();
  return facts;
}

/** Trust passes from the genesis' validators through each set change to the file's header. */
function readTrustedHeader(reader: Reader, { chainId, set }: Genesis) {
  const last = readCertified(reader, chainId);
  const changes = reader.list(10_000, () => ({ ...readCertified(reader, chainId), next: readSet(reader) }));
  let trustedHeight = 0n;
  for (const { header, check, next } of changes) {
    ensure(header.height > trustedHeight, "the set changes do not ascend");
    check(set);
    ensure(equal(header.nextSetHash, next.hash), "a set change names another set than the file holds");
    ensure(!equal(next.hash, set.hash), "a set change changes nothing");
    [trustedHeight, set] = [header.height, next];
  }
  ensure(last.header.height > trustedHeight, "the header is not after the set changes");
  const signers = last.check(set);
  const basis: Basis = {
    height: last.header.height,
    timeMs: last.header.timeMs,
    blockId: toHex(last.blockId),
    signers: signers.map(({ key }) => didKey(key)),
    signedPower: powerOf(signers),
    totalPower: set.power,
    setChanges: changes.length,
  };
  return { header: last.header, basis };
}

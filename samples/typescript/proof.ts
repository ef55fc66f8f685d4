// Verifies a proof file without a network: docs/spec/encoding.md#proofs.
import { identifierOf } from "./did.ts";
import { concat, ensure, Reader, sha256 } from "./encoding.ts";
import { readReceiptProof, type ReceiptFact } from "./receipt.ts";
import { readStateProof, type StateFact } from "./state.ts";
import { type Genesis, readCertified, readSet } from "./validators.ts";

/** What a file proves about the chain after `height`. */
export type Facts = { height: bigint; state: StateFact[]; receipts: ReceiptFact[] };

const MAX_FILE_BYTES = 4 * 1024 * 1024;

/** Throws the reason if any part of the file is invalid. */
export function verifyProof(genesis: Genesis, file: Buffer): Facts {
  ensure(file.length <= MAX_FILE_BYTES, "the file is larger than 4 MiB");
  ensure(file.toString("latin1", 0, 8) === "VIVIMPRF", "the file is not a proof file");
  ensure(sha256(file.subarray(0, -32)).equals(file.subarray(-32)), "the file is damaged");
  const reader = new Reader(file.subarray(8, -32));
  const header = readTrustedHeader(reader, genesis);

  const facts: Facts = { height: header.height - 1n, state: [], receipts: [] };
  reader.list(1024, () => {
    const kind = reader.u8();
    if (kind === 1) facts.state.push(readStateProof(reader, header.stateRoot));
    else if (kind === 2) facts.receipts.push(readReceiptProof(reader, facts.height, header.receiptRoot));
    else throw new Error(`this verifier knows no entry of the kind ${kind}`);
  });
  reader.end();
  return facts;
}

/** Trust passes from the genesis' validators through each set change to the file's header. */
function readTrustedHeader(reader: Reader, { chainId, set }: Genesis) {
  const last = readCertified(reader, chainId);
  const changes = reader.list(10_000, () => ({ ...readCertified(reader, chainId), next: readSet(reader) }));
  let height = 0n;
  for (const { header, check, next } of changes) {
    ensure(header.height > height, "the set changes do not ascend");
    check(set);
    ensure(header.nextSetHash.equals(next.hash), "a set change names another set than the file holds");
    ensure(!next.hash.equals(set.hash), "a set change changes nothing");
    [height, set] = [header.height, next];
  }
  ensure(last.header.height > height, "the header is not after the set changes");
  last.check(set);
  return last.header;
}

/** A valid file may prove something else than was asked, so the caller must look for its own key. */
export function provesFollow(facts: Facts, follower: string, followee: string): boolean {
  const edge = concat(Buffer.from("f"), identifierOf(followee), identifierOf(follower));
  return facts.state.some(({ key, value }) => key.equals(edge) && value !== null);
}

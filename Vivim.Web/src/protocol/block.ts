// Headers, their certificates, and the transactions of a block: docs/spec/encoding.md#blocks.
import { atMost, concat, ensure, equal, frame, Reader, sha256, u8, u32, u64 } from "./encoding.ts";
import { isSignedBy } from "./signature.ts";
import { powerOf, type Validator, type ValidatorSet } from "./validators.ts";

const PRECOMMIT = 2;

function readHeader(reader: Reader) {
  ensure(reader.u16() === 1, "a header has an unknown version");
  return {
    rulesVersion: reader.u32(),
    chainId: reader.text(50),
    height: reader.u64(),
    round: atMost(10_000, reader.u32()),
    timeMs: BigInt.asIntN(64, reader.u64()),
    parent: reader.hash(),
    transactionRoot: reader.hash(),
    setHash: reader.hash(),
    nextSetHash: reader.hash(),
    proposer: reader.raw(32),
    evidenceRoot: reader.hash(),
    parentCertificateHash: reader.hash(),
    stateRoot: reader.hash(),
    receiptRoot: reader.hash(),
    eventRoot: reader.hash(),
  };
}

/** Reads a header with its certificate. The result's `check` returns the signers, or throws unless a set has certified the header. */
export function readCertified(reader: Reader, chainId: string) {
  const [header, encoded] = reader.capture(() => readHeader(reader));
  const [height, round, blockId] = [reader.u64(), reader.u32(), reader.hash()];
  const signatures = reader.list(1024, () => ({ index: reader.u16(), signature: reader.raw(64) }));
  ensure(header.chainId === chainId, "a header is of another chain");
  ensure(height === header.height && equal(blockId, sha256(encoded)), "a certificate is of another block");

  function check(set: ValidatorSet): Validator[] {
    ensure(equal(header.setHash, set.hash), `header ${height} names another validator set`);
    const vote = frame("vivim/vote/v1", chainId, concat(u8(PRECOMMIT), u64(height), u32(round), u8(1), blockId));
    const signers = signatures.map(({ index, signature }, i) => {
      const validator = set.validators[index];
      ensure(validator, `certificate ${height} has an unknown signer`);
      ensure(index > (signatures[i - 1]?.index ?? -1), `the signers of certificate ${height} do not ascend`);
      ensure(isSignedBy(validator.key, vote, signature), `certificate ${height} has a bad signature`);
      return validator;
    });
    ensure(3n * powerOf(signers) > 2n * set.power, `the signers of certificate ${height} have too little power`);
    return signers;
  }

  return { header, blockId, check };
}

/** Finds a transaction in a block, checks its signature, and returns the signer's key. The id covers the body, so any block will do. */
export function signerOf(block: Uint8Array, chainId: string, id: Uint8Array): Uint8Array {
  const reader = new Reader(block);
  readHeader(reader);
  for (let left = reader.u32(); left > 0; left--) {
    const [message, signer, signature] = [frame("vivim/transaction/v1", chainId, reader.bytes(4096)), reader.raw(32), reader.raw(64)];
    if (!equal(sha256(message), id)) continue;
    ensure(isSignedBy(signer, message, signature), "the transaction has a bad signature");
    return signer;
  }
  ensure(false, "the block lacks the transaction");
}

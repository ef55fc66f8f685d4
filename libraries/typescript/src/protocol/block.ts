// Headers, their certificates, and the transactions of a block: docs/spec/encoding.md#blocks.
import { atMost, concat, ensure, equal, frame, Invalid, Reader, sha256, u8, u32, u64 } from "./encoding.ts";
import { isSignedBy } from "./signature.ts";
import { sumPower, type Validator, type ValidatorSet } from "./validators.ts";

const PRECOMMIT = 2;
const MINED_VERSION = 2;

/** A block's header. Its roots describe the chain after the previous block. */
export type Header = ReturnType<typeof readHeader>;

/** A mined block's header. Its roots describe the last height that was final when its parent was the head. */
export type MinedHeader = ReturnType<typeof readMinedHeader>;

/** A header with its certificate, whose signatures are not verified yet. */
export type CertifiedHeader = {
  header: Header;
  blockId: Uint8Array;
  round: number;
  signatures: { index: number; signature: Uint8Array }[];
};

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

/** Reads a header of version 2: docs/spec/work.md#headers. */
export function readMinedHeader(reader: Reader) {
  ensure(reader.u16() === MINED_VERSION, "a header is not mined");
  return {
    rulesVersion: reader.u32(),
    chainId: reader.text(50),
    height: reader.u64(),
    timeMs: BigInt.asIntN(64, reader.u64()),
    parent: reader.hash(),
    transactionRoot: reader.hash(),
    miner: reader.raw(32),
    target: reader.raw(32),
    stateRoot: reader.hash(),
    receiptRoot: reader.hash(),
    eventRoot: reader.hash(),
    nonce: reader.u64(),
  };
}

/** Reads a header and its certificate, and throws unless they belong together and to this chain. */
export function readCertified(reader: Reader, chainId: string): CertifiedHeader {
  const { value: header, bytes } = reader.capture(() => readHeader(reader));
  const height = reader.u64();
  const round = reader.u32();
  const blockId = reader.hash();
  const signatures = reader.list(1024, () => ({ index: reader.u16(), signature: reader.raw(64) }));
  ensure(header.chainId === chainId, "a header is of another chain");
  ensure(height === header.height && equal(blockId, sha256(bytes)), "a certificate is of another block");
  return { header, blockId, round, signatures };
}

/** Returns the signers. Throws unless they hold more than two thirds of the set's power. */
export function verifyCertificate(certified: CertifiedHeader, set: ValidatorSet): Validator[] {
  const { header, blockId, round, signatures } = certified;
  const { chainId, height } = header;
  ensure(equal(header.setHash, set.hash), `header ${height} names another validator set`);
  const vote = frame("vivim/vote/v1", chainId, concat(u8(PRECOMMIT), u64(height), u32(round), u8(1), blockId));

  const signers: Validator[] = [];
  let previousIndex = -1;
  for (const { index, signature } of signatures) {
    const validator = set.validators[index];
    ensure(validator, `certificate ${height} has an unknown signer`);
    ensure(index > previousIndex, `the signers of certificate ${height} do not ascend`);
    ensure(isSignedBy(validator.key, vote, signature), `certificate ${height} has a bad signature`);
    signers.push(validator);
    previousIndex = index;
  }
  ensure(3n * sumPower(signers) > 2n * set.power, `the signers of certificate ${height} have too little power`);
  return signers;
}

/** Finds a transaction in a block, and verifies its signature. The id covers the body, so the block needs no certificate. */
export function findTransaction(
  block: Uint8Array,
  chainId: string,
  id: Uint8Array,
): { body: Uint8Array; signer: Uint8Array } {
  const reader = new Reader(block);
  if (new Reader(block).u16() === MINED_VERSION) readMinedHeader(reader);
  else readHeader(reader);
  const count = reader.u32();
  for (let i = 0; i < count; i++) {
    const body = reader.bytes(4096);
    const message = frame("vivim/transaction/v1", chainId, body);
    const signer = reader.raw(32);
    const signature = reader.raw(64);
    if (equal(sha256(message), id)) {
      ensure(isSignedBy(signer, message, signature), "the transaction has a bad signature");
      return { body, signer };
    }
  }
  throw new Invalid("the block lacks the transaction");
}

/** Returns the key that has signed a transaction of a block. */
export function signerOf(block: Uint8Array, chainId: string, id: Uint8Array): Uint8Array {
  return findTransaction(block, chainId, id).signer;
}

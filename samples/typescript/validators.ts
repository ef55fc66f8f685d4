// Who may sign a header, and whether they have: docs/spec/encoding.md#consensus.
import { keyOf } from "./did.ts";
import { atMost, concat, ensure, type Reader, sha256, u8, u32, u64 } from "./encoding.ts";
import { frame, isSignedBy } from "./signing.ts";

type Validator = { key: Buffer; power: bigint };
export type ValidatorSet = { validators: Validator[]; hash: Buffer; power: bigint };
export type Genesis = { chainId: string; set: ValidatorSet };

const MAX_POWER = (2n ** 64n - 1n) / 8n;
const PRECOMMIT = 2;

const powerOf = (validators: Validator[]): bigint => validators.reduce((sum, { power }) => sum + power, 0n);

function setOf(validators: Validator[]): ValidatorSet {
  const power = powerOf(validators);
  ensure(validators.length > 0 && validators.every((v) => v.power > 0n) && power <= MAX_POWER, "a validator set has an impossible power");
  ensure(validators.slice(1).every((v, i) => validators[i]!.key.compare(v.key) < 0), "the keys of a validator set do not ascend");
  return { validators, power, hash: sha256(u32(validators.length), ...validators.map((v) => concat(v.key, u64(v.power)))) };
}

export const readSet = (reader: Reader): ValidatorSet => setOf(reader.list(1024, () => ({ key: reader.raw(32), power: reader.u64() })));

/** Reads the two fields of a genesis file that proofs depend on. The caller trusts the file. */
export function parseGenesis(json: string): Genesis {
  // A power can exceed 2^53, so it comes from the source text and not from the rounded number.
  const exact = (name: string, value: unknown, context?: { source: string }) => (name === "power" ? BigInt(context!.source) : value);
  const { chainId, validators } = JSON.parse(json, exact) as { chainId?: string; validators?: { key: string; power: bigint }[] };
  ensure(chainId && validators, "the genesis lacks chainId or validators");
  return { chainId, set: setOf(validators.map(({ key, power }) => ({ key: keyOf(key), power })).sort((a, b) => a.key.compare(b.key))) };
}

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

/** Reads a header with its certificate. The result's `check` throws unless the given set has certified the header. */
export function readCertified(reader: Reader, chainId: string) {
  const [header, encoded] = reader.capture(() => readHeader(reader));
  const [height, round, blockId] = [reader.u64(), reader.u32(), reader.hash()];
  const signatures = reader.list(1024, () => ({ index: reader.u16(), signature: reader.raw(64) }));
  ensure(header.chainId === chainId, "a header is of another chain");
  ensure(height === header.height && blockId.equals(sha256(encoded)), "a certificate is of another block");

  function check(set: ValidatorSet): void {
    ensure(header.setHash.equals(set.hash), `header ${height} names another validator set`);
    const vote = frame("vivim/vote/v1", chainId, concat(u8(PRECOMMIT), u64(height), u32(round), u8(1), blockId));
    const signers = signatures.map(({ index, signature }, i) => {
      const validator = set.validators[index];
      ensure(validator, `certificate ${height} has an unknown signer`);
      ensure(index > (signatures[i - 1]?.index ?? -1), `the signers of certificate ${height} do not ascend`);
      ensure(isSignedBy(validator.key, vote, signature), `certificate ${height} has a bad signature`);
      return validator;
    });
    ensure(3n * powerOf(signers) > 2n * set.power, `the signers of certificate ${height} have too little power`);
  }

  return { header, check };
}

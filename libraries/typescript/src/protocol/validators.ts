// Sets of validators: docs/spec/encoding.md#consensus.
import { compare, concat, ensure, type Reader, sha256, u32, u64 } from "./encoding.ts";

/** An Ed25519 public key and its voting power. */
export type Validator = { key: Uint8Array; power: bigint };

/** The validators of a height, with their total power, their encoding and its hash. */
export type ValidatorSet = { validators: Validator[]; power: bigint; bytes: Uint8Array; hash: Uint8Array };

const MAX_POWER = (2n ** 64n - 1n) / 8n;

/** Adds up voting power. */
export function sumPower(validators: Validator[]): bigint {
  return validators.reduce((sum, { power }) => sum + power, 0n);
}

/** Validates a list of validators, which must be sorted by key, and hashes it. */
export function createSet(validators: Validator[]): ValidatorSet {
  const power = sumPower(validators);
  ensure(power > 0n && power <= MAX_POWER, "a validator set has an impossible power");
  for (const [i, validator] of validators.entries()) {
    const previous = validators[i - 1];
    ensure(validator.power > 0n, "a validator has no power");
    ensure(!previous || compare(previous.key, validator.key) < 0, "the keys of a validator set do not ascend");
  }
  const entries = validators.map((validator) => concat(validator.key, u64(validator.power)));
  const bytes = concat(u32(validators.length), ...entries);
  return { validators, power, bytes, hash: sha256(bytes) };
}

/** Reads the members of a set, without validating them. */
export function readValidators(reader: Reader): Validator[] {
  return reader.list(1024, () => ({ key: reader.raw(32), power: reader.u64() }));
}

/** Reads and validates a set. */
export function readSet(reader: Reader): ValidatorSet {
  return createSet(readValidators(reader));
}

// Sets of validators: docs/spec/encoding.md#consensus.
import { compare, concat, ensure, type Reader, sha256, u32, u64 } from "./encoding.ts";

export type Validator = { key: Uint8Array; power: bigint };
export type ValidatorSet = { validators: Validator[]; power: bigint; bytes: Uint8Array; hash: Uint8Array };

const MAX_POWER = (2n ** 64n - 1n) / 8n;

export const powerOf = (validators: Validator[]): bigint => validators.reduce((sum, { power }) => sum + power, 0n);

export function setOf(validators: Validator[]): ValidatorSet {
  const power = powerOf(validators);
  ensure(validators.length > 0 && validators.every((v) => v.power > 0n) && power <= MAX_POWER, "a validator set has an impossible power");
  ensure(validators.slice(1).every((v, i) => compare(validators[i]!.key, v.key) < 0), "the keys of a validator set do not ascend");
  const bytes = concat(u32(validators.length), ...validators.map((v) => concat(v.key, u64(v.power))));
  return { validators, power, bytes, hash: sha256(bytes) };
}

export const readSet = (reader: Reader): ValidatorSet => setOf(reader.list(1024, () => ({ key: reader.raw(32), power: reader.u64() })));

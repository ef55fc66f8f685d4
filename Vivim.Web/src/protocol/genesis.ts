// The genesis file: docs/spec/files.md#the-genesis-file.
import { keyOf } from "./did.ts";
import { compare, ensure, sha256, text, toHex, u32, u64 } from "./encoding.ts";
import { createSet, type ValidatorSet } from "./validators.ts";

/** The root of trust for all proofs. `hash` is in hexadecimal. */
export type Genesis = { chainId: string; set: ValidatorSet; hash: string };

type GenesisFile = {
  chainId: string;
  time: number;
  rulesVersion: number;
  engine?: string;
  votingPower?: string;
  validators: { key: string; power: bigint }[];
  parameters?: Record<string, number>;
};

/** In the order in which the hash covers them. */
const DEFAULT_PARAMETERS = {
  blockIntervalMs: 1_000,
  emptyBlockIntervalMs: 30_000,
  maxBlockBytes: 2_097_152,
  maxBlockTransactions: 20_000,
  maxTransactionBytes: 4_096,
  quotaActions: 2_000,
  quotaWindowHeights: 100,
  maxRegistrations: 10_000,
  maxNonceAhead: 1_024,
  maxExpiryAhead: 10_000,
  maxEvidenceAge: 100_000,
};

/** Reads what proofs depend on. It validates no parameter, so compare the hash with a source that you trust. */
export function parseGenesis(json: string): Genesis {
  const file = JSON.parse(json, revivePower) as GenesisFile;
  ensure(file.chainId && file.validators, "the genesis lacks chainId or validators");
  const validators = file.validators.map(({ key, power }) => ({ key: keyOf(key), power }));
  const set = createSet(validators.toSorted((a, b) => compare(a.key, b.key)));
  return { chainId: file.chainId, set, hash: toHex(hashGenesis(file, set)) };
}

/** A power can exceed 2^53, so it comes from the source text and not from the rounded number. */
function revivePower(name: string, value: unknown, context?: { source?: string }): unknown {
  return name === "power" ? BigInt(context?.source ?? String(value)) : value;
}

function hashGenesis(file: GenesisFile, set: ValidatorSet): Uint8Array {
  const parameters = Object.entries(DEFAULT_PARAMETERS).map(([name, fallback]) => file.parameters?.[name] ?? fallback);
  if (file.parameters?.registrationWorkBits) {
    parameters.push(file.parameters.registrationWorkBits);
  }
  return sha256(
    text(file.chainId),
    u64(BigInt(file.time)),
    u32(file.rulesVersion),
    text(file.engine ?? "bft"),
    text(file.votingPower ?? "proof-of-authority"),
    set.bytes,
    ...parameters.map(u32),
  );
}

// The genesis file: docs/spec/files.md#the-genesis-file.
import { keyOf } from "./did.ts";
import { compare, ensure, sha256, text, toHex, u32, u64 } from "./encoding.ts";
import { setOf, type ValidatorSet } from "./validators.ts";

/** `hash` is in hexadecimal. */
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

/** The defaults, in the order of the hash. */
const PARAMETERS = {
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

/** Reads what proofs depend on. It checks no parameter, so compare the hash with a source that you trust. */
export function parseGenesis(json: string): Genesis {
  // A power can exceed 2^53, so it comes from the source text and not from the rounded number.
  const exact = (name: string, value: unknown, context?: { source: string }) =>
    name === "power" ? BigInt(context?.source ?? (value as number)) : value;
  const file = JSON.parse(json, exact) as GenesisFile;
  ensure(file.chainId && file.validators, "the genesis lacks chainId or validators");
  const set = setOf(file.validators.map(({ key, power }) => ({ key: keyOf(key), power })).sort((a, b) => compare(a.key, b.key)));
  const parameters = Object.entries(PARAMETERS).map(([name, usual]) => file.parameters?.[name] ?? usual);
  if (file.parameters?.registrationWorkBits) parameters.push(file.parameters.registrationWorkBits);
  const kind = [text(file.engine ?? "bft"), text(file.votingPower ?? "proof-of-authority")];
  const hash = sha256(text(file.chainId), u64(BigInt(file.time)), u32(file.rulesVersion), ...kind, set.bytes, ...parameters.map(u32));
  return { chainId: file.chainId, set, hash: toHex(hash) };
}

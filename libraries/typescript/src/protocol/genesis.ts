// The genesis file: docs/spec/files.md#the-genesis-file.
import { encodeDid, keyOf } from "./did.ts";
import { compare, concat, ensure, fromHex, sha256, text, toHex, u32, u64 } from "./encoding.ts";
import { createSet, type ValidatorSet } from "./validators.ts";

/** The root of trust for all proofs. `hash` is in hexadecimal. Only a mined chain has `work`. */
export type Genesis = { chainId: string; set: ValidatorSet; hash: string; work?: WorkParameters };

/** The parameters of docs/spec/work.md#genesis, and the genesis' time. `target` is in hexadecimal. */
export type WorkParameters = typeof DEFAULT_WORK & { target: string; startMs: bigint };

type GenesisFile = {
  chainId: string;
  time: number;
  rulesVersion: number;
  engine?: string;
  votingPower?: string;
  validators: { key: string; power: bigint }[];
  parameters?: Record<string, number>;
  tokens?: Tokens | null;
  work?: (Partial<typeof DEFAULT_WORK> & { target: string }) | null;
};

type Tokens = { treasury?: bigint; accounts: { did: string; amount: bigint }[]; parameters?: Record<string, number> };

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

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

/** In the order in which the hash covers them. */
const DEFAULT_GOVERNANCE_PARAMETERS = {
  epochHeights: 600,
  minVotingMs: 12 * HOUR_MS,
  minTimelockMs: 12 * HOUR_MS,
  minFee: 0,
  minDeposit: 100_000_000,
  votingMs: 7 * DAY_MS,
  expeditedVotingMs: DAY_MS,
  timelockMs: 2 * DAY_MS,
  graceMs: 14 * DAY_MS,
  quorumPpm: 334_000,
  thresholdPpm: 500_000,
  vetoPpm: 334_000,
  treasurySpendPpm: 100_000,
  maxValidators: 100,
  powerUnit: 1_000_000,
  minSelfStake: 1_000_000_000,
  equivocationSlashPpm: 50_000,
  minParticipationPpm: 500_000,
  unbondingMs: 14 * DAY_MS,
  issuancePpb: 0,
  treasurySharePpm: 100_000,
  attestationMs: 2 * DAY_MS,
};

const DEFAULT_WORK = { intervalMs: 1_000, halfLifeMs: 288_000, finalityDepth: 12, subsidy: 1_000_000 };

/** Reads what proofs depend on. It validates no parameter, so compare the hash with a source that you trust. */
export function parseGenesis(json: string): Genesis {
  const file = JSON.parse(json, reviveBigInt) as GenesisFile;
  ensure(file.chainId && file.validators, "the genesis lacks chainId or validators");
  const validators = file.validators.map(({ key, power }) => ({ key: keyOf(key), power }));
  const set = createSet(validators.toSorted((a, b) => compare(a.key, b.key)));
  const work = file.work ? { ...DEFAULT_WORK, ...file.work, startMs: BigInt(file.time) } : undefined;
  return { chainId: file.chainId, set, hash: toHex(hashGenesis(file, set, work)), work };
}

/** Powers and amounts can exceed 2^53, so they come from the source text and not from the rounded number. */
function reviveBigInt(name: string, value: unknown, context?: { source?: string }): unknown {
  return ["power", "treasury", "amount"].includes(name) ? BigInt(context?.source ?? String(value)) : value;
}

function hashGenesis(file: GenesisFile, set: ValidatorSet, work: WorkParameters | undefined): Uint8Array {
  const parameters = listValues(DEFAULT_PARAMETERS, file.parameters);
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
    ...(file.tokens ? encodeTokens(file.tokens) : []),
    ...(work ? encodeWork(work) : []),
  );
}

function encodeTokens({ treasury = 0n, accounts, parameters }: Tokens): Uint8Array[] {
  return [
    text("tokens"),
    u64(treasury),
    u32(accounts.length),
    ...accounts.map(({ did, amount }) => concat(encodeDid(did), u64(amount))).sort(compare),
    ...listValues(DEFAULT_GOVERNANCE_PARAMETERS, parameters).map((value) => u64(BigInt(value))),
  ];
}

function encodeWork({ target, intervalMs, halfLifeMs, finalityDepth, subsidy }: WorkParameters): Uint8Array[] {
  return [text("work"), fromHex(target), u32(intervalMs), u32(halfLifeMs), u32(finalityDepth), u64(BigInt(subsidy))];
}

function listValues(defaults: Record<string, number>, given?: Record<string, number>): number[] {
  return Object.entries(defaults).map(([name, fallback]) => given?.[name] ?? fallback);
}

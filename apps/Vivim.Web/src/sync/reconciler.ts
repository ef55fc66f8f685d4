// Makes this replica and the operator's equal: docs/spec/sync.md#reconciling. A full listing stands in for ranges.
import { ensure, equal } from "@vivim/client/internal/protocol/encoding.ts";
import type { CompactionTerms } from "@vivim/client/protos/sync_pb.js";
import type { CheckpointSet, Head } from "./checkpoint.ts";
import { idOf, MAX_BATCH, type Signed, sizeOf } from "./operation.ts";
import { groupBy } from "./plan.ts";

/** How far each log is there without a gap. */
export type VectorClock = Record<string, bigint>;

/** The browser's side. */
export type LocalReplica<H extends Head> = {
  readDigest(): Promise<Uint8Array>;
  listHeads(): Promise<H[]>;
  readCheckpoints(): Promise<CheckpointSet>;
  read(id: string): Promise<Signed>;
  /** Verifies a batch, and stores all of it or none. Returns the number of new operations. */
  store(batch: Signed[]): Promise<number>;
  maySend(head: H): boolean;
};

/** The calls of the service Sync. */
export type Peer = {
  exchangeState(request: {
    digest: Uint8Array;
    supportsCheckpoints: true;
  }): Promise<{ digest: Uint8Array; clock?: { logs: VectorClock }; compaction?: CompactionTerms }>;
  getChanges(request: {
    since: { logs: VectorClock };
    pageToken: string;
  }): Promise<{ operations: Signed[]; nextPageToken: string }>;
  applyChanges(request: { operations: Signed[] }): Promise<unknown>;
};

/** Other devices may write meanwhile, so one pass need not end with equal digests. */
const MAX_PASSES = 8;
const MAX_FRUITLESS_ANSWERS = 200;
const MAX_RECEIVED_BYTES = 256 * 1024 * 1024;
const MAX_BATCH_BYTES = 512 * 1024;

/** Finds each log's last operation before a gap. What a checkpoint covers is no gap. */
export function toVectorClock(heads: Head[], checkpoints: CheckpointSet): VectorClock {
  const logs = groupBy(heads, ({ log }) => log);
  const names = [...checkpoints.listLogs(), ...logs.keys()];
  return Object.fromEntries(names.map((log) => [log, checkpoints.findComplete(log, logs.get(log) ?? [])]));
}

/** One synchronisation's exchange with the operator. Its limits hold for all runs together. */
export class Reconciler<H extends Head> {
  /** What the peer has last said of checkpoints, or undefined if it runs 0.1. */
  terms: CompactionTerms | undefined;
  /** Whether the last run has kept back a change that the peer lacks. */
  hasWithheld = false;
  readonly #replica: LocalReplica<H>;
  readonly #peer: Peer;
  /** What the peer has sent or been sent. */
  readonly #shared = new Set<string>();
  #transferred = 0;
  #receivedBytes = 0;
  #fruitlessAnswers = 0;

  constructor(replica: LocalReplica<H>, peer: Peer) {
    this.#replica = replica;
    this.#peer = peer;
  }

  /** Returns false if the digests still differ, since one side keeps operations back. Stored batches outlast a failure. */
  async run(): Promise<boolean> {
    this.hasWithheld = false;
    let theirs = await this.#compare();
    for (let pass = 0; theirs && pass < MAX_PASSES; pass++) {
      const before = this.#transferred;
      await this.#exchangeByClock(theirs);
      if (!(await this.#compare())) return true;
      // No clock shows forks, or operations behind a gap.
      await this.#pull({});
      // Only the full listing tells exactly what the peer lacks.
      this.hasWithheld = false;
      await this.#push(await this.#replica.listHeads());
      theirs = await this.#compare();
      if (this.#transferred === before) break;
    }
    return !theirs;
  }

  /** Returns the peer's clock, or undefined if the digests are equal. */
  async #compare(): Promise<VectorClock | undefined> {
    const own = await this.#replica.readDigest();
    const { digest, clock, compaction } = await this.#peer.exchangeState({ digest: own, supportsCheckpoints: true });
    this.terms = compaction;
    return equal(own, digest) ? undefined : (clock?.logs ?? {});
  }

  async #exchangeByClock(theirs: VectorClock): Promise<void> {
    let heads = await this.#replica.listHeads();
    const all = toVectorClock(heads, await this.#replica.readCheckpoints());
    const own = Object.fromEntries(Object.entries(all).filter(([log]) => log in theirs));
    if (Object.entries(theirs).some(([log, sequence]) => sequence > (own[log] ?? 0n))) {
      await this.#pull(own);
      // A checkpoint may have dropped some.
      heads = await this.#replica.listHeads();
    }
    await this.#push(heads.filter(({ log, sequence }) => sequence > (theirs[log] ?? 0n)));
  }

  async #pull(logs: VectorClock): Promise<void> {
    const known = new Set((await this.#replica.listHeads()).map(({ id }) => id));
    let pageToken = "";
    do {
      ensure(this.#receivedBytes <= MAX_RECEIVED_BYTES, "it has sent 256 MiB of changes, and has still more");
      const { operations, nextPageToken } = await this.#peer.getChanges({ since: { logs }, pageToken });
      ensure(operations.length <= MAX_BATCH, `a page has over ${MAX_BATCH} operations`);
      const page = new Map(operations.map((signed) => [idOf(signed), signed]));
      const added = [...page].filter(([id]) => !known.has(id)).map(([, signed]) => signed);
      if (added.length > 0) this.#transferred += await this.#replica.store(added);
      this.#receivedBytes += operations.reduce((bytes, signed) => bytes + sizeOf(signed), 0);
      if ([...page.keys()].every((id) => this.#shared.has(id))) this.#fruitlessAnswers++;
      ensure(this.#fruitlessAnswers < MAX_FRUITLESS_ANSWERS, "its list of changes does not end");
      for (const id of page.keys()) {
        known.add(id);
        this.#shared.add(id);
      }
      pageToken = nextPageToken;
    } while (pageToken);
  }

  /** Sends each operation once, in causal order. Checkpoints go first, because they make room for the rest. */
  async #push(heads: H[]): Promise<void> {
    const missing = heads.filter(({ id }) => !this.#shared.has(id)).sort((a, b) => Number(a.clock - b.clock));
    if (missing.length === 0) return;
    const checkpoints = new Set((await this.#replica.readCheckpoints()).carried.map(({ head }) => head.id));
    this.hasWithheld ||= missing.some((head) => !checkpoints.has(head.id) && !this.#replica.maySend(head));
    const ids = missing.filter((head) => this.#replica.maySend(head)).map(({ id }) => id);
    for (const id of ids.filter((id) => checkpoints.has(id))) await this.#send([await this.#replica.read(id)]);

    let operations: Signed[] = [];
    let bytes = 0;
    for (const id of ids.filter((id) => !checkpoints.has(id))) {
      const signed = await this.#replica.read(id);
      if (operations.length === MAX_BATCH || bytes + sizeOf(signed) > MAX_BATCH_BYTES) {
        await this.#send(operations);
        operations = [];
        bytes = 0;
      }
      operations.push(signed);
      bytes += sizeOf(signed);
    }
    if (operations.length > 0) await this.#send(operations);
  }

  async #send(operations: Signed[]): Promise<void> {
    await this.#peer.applyChanges({ operations });
    for (const signed of operations) this.#shared.add(idOf(signed));
    this.#transferred += operations.length;
  }
}

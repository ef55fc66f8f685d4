// Makes this replica and the operator's equal: docs/spec/sync.md#reconciling. A full listing stands in for ranges.
import { ensure, equal } from "@vivim/client/internal/protocol/encoding.ts";
import { idOf, MAX_BATCH, type Signed } from "./operation.ts";

/** How far each log is there without a gap. */
export type VectorClock = Record<string, bigint>;

/** An operation without its bytes. */
export type Head = { id: string; log: string; sequence: bigint; clock: bigint };

/** The browser's side. */
export type LocalReplica<H extends Head> = {
  readDigest(): Promise<Uint8Array>;
  listHeads(): Promise<H[]>;
  read(id: string): Promise<Signed>;
  /** Verifies a batch, and stores all of it or none. */
  store(batch: Signed[]): Promise<void>;
  maySend(head: H): boolean;
};

/** The calls of the service Sync. */
export type Peer = {
  exchangeState(request: { digest: Uint8Array }): Promise<{ digest: Uint8Array; clock?: { logs: VectorClock } }>;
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

/** The most bytes of tags and lengths around an operation. */
const FRAMING_BYTES = 10;

const sizeOf = ({ body, signature }: Signed) => body.length + signature.length + FRAMING_BYTES;

/** Finds each log's last operation before a gap. */
export function toVectorClock(heads: Head[]): VectorClock {
  const clock: VectorClock = {};
  for (const { log, sequence } of heads.toSorted((a, b) => Number(a.sequence - b.sequence))) {
    if (sequence === (clock[log] ?? 0n) + 1n) clock[log] = sequence;
  }
  return clock;
}

/** One synchronisation's exchange with the operator. Its limits hold for all runs together. */
export class Reconciler<H extends Head> {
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
    let theirs = await this.#compare();
    for (let pass = 0; theirs && pass < MAX_PASSES; pass++) {
      const before = this.#transferred;
      await this.#exchangeByClock(theirs);
      if (!(await this.#compare())) return true;
      // No clock shows forks, or operations behind a gap.
      await this.#pull({});
      await this.#push(await this.#replica.listHeads());
      theirs = await this.#compare();
      if (this.#transferred === before) break;
    }
    return !theirs;
  }

  /** Returns the peer's clock, or undefined if the digests are equal. */
  async #compare(): Promise<VectorClock | undefined> {
    const own = await this.#replica.readDigest();
    const { digest, clock } = await this.#peer.exchangeState({ digest: own });
    return equal(own, digest) ? undefined : (clock?.logs ?? {});
  }

  async #exchangeByClock(theirs: VectorClock): Promise<void> {
    const heads = await this.#replica.listHeads();
    const own = toVectorClock(heads.filter(({ log }) => log in theirs));
    if (Object.entries(theirs).some(([log, sequence]) => sequence > (own[log] ?? 0n))) await this.#pull(own);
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
      if (added.length > 0) await this.#replica.store(added);
      this.#transferred += added.length;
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

  /** Sends each operation once, in causal order. */
  async #push(heads: H[]): Promise<void> {
    const missing = heads.filter((head) => !this.#shared.has(head.id) && this.#replica.maySend(head));
    let operations: Signed[] = [];
    let bytes = 0;
    for (const { id } of missing.sort((a, b) => Number(a.clock - b.clock))) {
      const signed = await this.#replica.read(id);
      if (operations.length === MAX_BATCH || bytes + sizeOf(signed) > MAX_BATCH_BYTES) {
        await this.#peer.applyChanges({ operations });
        operations = [];
        bytes = 0;
      }
      operations.push(signed);
      bytes += sizeOf(signed);
      this.#shared.add(id);
    }
    if (operations.length > 0) await this.#peer.applyChanges({ operations });
    this.#transferred += missing.length;
  }
}

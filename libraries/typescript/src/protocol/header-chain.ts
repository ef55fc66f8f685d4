// Ties a node's proofs to the genesis of a mined chain, by the headers between them: docs/spec/work.md#proofs.
import { ensure, Invalid, Reader, toHex } from "./encoding.ts";
import type { Genesis } from "./genesis.ts";
import { addAncestors, readClaim, verifyMinedProof } from "./mined-proof.ts";
import {
  type Checkpoint,
  type EncodedHeader,
  extendAll,
  getFirstCheckpoint,
  isSameCheckpoint,
  readEncodedHeader,
} from "./mining.ts";
import type { Facts, MinedBasis } from "./proof.ts";

/** Calls `Mining.ListHeaders`, and returns the answer's `headers`. */
export type ListHeaders = (request: { fromHeight: bigint; limit: number; minHeight: bigint }) => Promise<Uint8Array>;

/** `saved` holds what `save` got in earlier runs, in ascending order. Whoever can change it decides what is trusted. */
export type CheckpointStore = { saved: Checkpoint[]; save: (checkpoints: Checkpoint[]) => Promise<void> };

/** The heights from one lasting checkpoint to the next. */
export const CHECKPOINT_SPACING = 1_000n;

const MAX_HEADERS = 2_000;

/** False times ease a forger's target. A client's clock may be further off than a node's. */
const MAX_DRIFT_MS = 2 * 3_600_000;

/** The node is on another branch than the headers that were verified before. */
export class Diverged extends Invalid {
  readonly checkpoint: Checkpoint;

  constructor(checkpoint: Checkpoint) {
    super(`its chain lacks block ${checkpoint.height}, which was verified as final`);
    this.checkpoint = checkpoint;
  }
}

/** Verifies headers from the genesis. It saves every thousandth checkpoint and the last, to download each about once. */
export class HeaderChain {
  readonly #genesis: Genesis;
  readonly #list: ListHeaders;
  readonly #store: CheckpointStore | undefined;
  /** Ascending. It also has all of the latest thousand, since proofs do not arrive in the order of their heights. */
  #known: Checkpoint[];
  #queue: Promise<unknown> = Promise.resolve();

  constructor(genesis: Genesis, list: ListHeaders, store?: CheckpointStore) {
    this.#genesis = genesis;
    this.#list = list;
    this.#store = store;
    this.#known = store?.saved ?? [];
  }

  /** Throws Invalid if the proof or a header before it is invalid, and Diverged if they are of another branch. */
  async verify(file: Uint8Array): Promise<Facts<MinedBasis>> {
    const { facts, last } = readClaim(this.#genesis, file);
    const trusted = await this.reach(last.height);
    if (trusted.id !== last.id) throw new Diverged(trusted);
    ensure(isSameCheckpoint(trusted, last), "the proof has a false base");
    return facts;
  }

  /** Returns the proof in a form that verifies with only the genesis, or undefined if that would exceed 4 MiB. */
  async export(file: Uint8Array): Promise<Uint8Array | undefined> {
    const whole = await addAncestors(this.#genesis, file, async (height) => {
      const headers: EncodedHeader[] = [];
      for await (const page of this.#readPages(1n, height)) headers.push(...page);
      return headers;
    });
    if (whole) verifyMinedProof(this.#genesis, whole);
    return whole;
  }

  /** Returns the verified checkpoint of a final height. Calls take turns, so that they share their downloads. */
  reach(height: bigint): Promise<Checkpoint> {
    const reached = this.#queue.then(() => this.#walkTo(height));
    this.#queue = reached.catch(() => undefined);
    return reached;
  }

  async #walkTo(height: bigint): Promise<Checkpoint> {
    let reached = this.#known.findLast((one) => one.height <= height) ?? getFirstCheckpoint(this.#genesis);
    if (reached.height === height) return reached;

    // Below the last checkpoint, the walk goes on to the next known one. Otherwise a node could show another branch.
    const above = this.#known.find((one) => one.height > height);
    let wanted = reached;
    for await (const page of this.#readPages(reached.height + 1n, above?.height ?? height)) {
      const isOnOtherParent =
        page[0]?.value.height === reached.height + 1n && toHex(page[0].value.parent) !== reached.id;
      if (isOnOtherParent && reached.height > 0n) throw new Diverged(reached);
      const checkpoints = extendAll(this.#genesis, reached, page);
      reached = checkpoints.at(-1) ?? reached;
      // Times ascend, so the last header stands for its page.
      ensure(
        reached.timeMs <= Date.now() + MAX_DRIFT_MS,
        `header ${reached.height} is over two hours ahead of this device's clock`,
      );
      wanted = checkpoints.find((one) => one.height === height) ?? wanted;
      if (!above) await this.#remember(checkpoints, reached.height);
    }
    if (above && !isSameCheckpoint(reached, above)) throw new Diverged(above);
    return wanted;
  }

  async #remember(checkpoints: Checkpoint[], lastHeight: bigint): Promise<void> {
    const isLasting = ({ height }: Checkpoint) => height % CHECKPOINT_SPACING === 0n || height === lastHeight;
    const isRecent = ({ height }: Checkpoint) => height > lastHeight - CHECKPOINT_SPACING;
    this.#known = [...this.#known, ...checkpoints].filter((one) => isLasting(one) || isRecent(one));
    await this.#store?.save(checkpoints.filter(isLasting));
  }

  /** Yields exactly as many headers as the range has, unverified. */
  async *#readPages(from: bigint, to: bigint): AsyncGenerator<EncodedHeader[]> {
    while (from <= to) {
      const limit = Math.min(MAX_HEADERS, Number(to - from) + 1);
      const reader = new Reader(await this.#list({ fromHeight: from, limit, minHeight: to }));
      const page = reader.list(limit, () => readEncodedHeader(reader));
      reader.end();
      ensure(page.length > 0, `header ${from} is missing`);
      yield page;
      from += BigInt(page.length);
    }
  }
}

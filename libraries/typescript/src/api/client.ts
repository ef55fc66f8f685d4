// Reading and verifying, without a key or a store.
import { type Client as ServiceClient, createClient, type Transport } from "@connectrpc/connect";
import type { Event } from "../gen/vivim/v1/chain_pb.js";
import { FeedKind, type FeedPost, Social } from "../gen/vivim/v1/social_pb.js";
import { download } from "../node/download.ts";
import { Endpoint, type GetToken } from "../node/endpoint.ts";
import { type Fact, Prover } from "../node/prover.ts";
import { retry } from "../node/retry.ts";
import { type EventFilter, followEvents } from "../node/streams.ts";
import { type PostVerification, verifyPost } from "../posts/verification.ts";
import { Invalid } from "../protocol/encoding.ts";
import { type Genesis, parseGenesis } from "../protocol/genesis.ts";
import type { Facts } from "../protocol/proof.ts";
import { stateKey } from "../protocol/records.ts";
import { requireDid, requireNodeUrl, requirePostId } from "./arguments.ts";
import { guard, requireArgument, translate, VivimError } from "./errors.ts";

/** Where to connect, and whom to trust. */
export type ConnectOptions = {
  /** The hash of the chain's genesis, from a source that you trust. Without it, the node's own genesis is trusted. */
  genesisHash?: string | null;
};

/** Which posts to list. Without a choice, these are everybody's. */
export type FeedQuery = PageQuery & {
  /** The DID whose posts to list. */
  author?: string;
  /** The id of any post of a thread. */
  thread?: string;
  /** Words that a post must all have. "#name" asks for a hashtag, and "from:" with a DID for an author. */
  search?: string;
  /** A hashtag, with or without its "#". */
  tag?: string;
};

/** `pageToken` is the last page's `nextPageToken`. A page has at most 50 posts. */
export type PageQuery = { pageToken?: string; pageSize?: number };

/** The posts are the node's word until `verifyPost` has checked them. `nextPageToken` is empty on the last page. */
export type FeedPage = { posts: FeedPost[]; nextPageToken: string };

/** Which events to follow. */
export type EventQuery = EventFilter & {
  /** Where to begin: the `nextCursor` of the last handled event, or "" for the chain's first. By default, now. */
  from?: string;
  /** Ends the stream. */
  signal?: AbortSignal;
  /** Learns of each failure that the stream outlasts. */
  onRetry?: (error: unknown) => void;
};

/** Only the next block proves the last one. `minHeight`, such as a receipt's height, waits for that. */
export type ProofQuery = { minHeight?: bigint };

/** A file is held in memory, so `maxBytes` limits it. The default is 200 MB. */
export type DownloadQuery = { maxBytes?: number; signal?: AbortSignal };

const DEFAULT_MAX_BYTES = 200_000_000;

/** A node, and the chain that it must prove its answers from. Calls throw `VivimError`. */
export class Client {
  readonly chainId: string;
  /** Keep it, and pass it to `connect` from then on. */
  readonly genesisHash: string;
  /** For any other call of the API, with Connect's `createClient` and a service of `@vivim/client/protos`. */
  readonly transport: Transport;
  readonly #prover: Prover;
  readonly #getToken: GetToken | undefined;
  readonly #social: ServiceClient<typeof Social>;

  private constructor(prover: Prover, getToken?: GetToken) {
    this.chainId = prover.genesis.chainId;
    this.genesisHash = prover.genesis.hash;
    this.transport = getToken ? prover.endpoint.createTransport(getToken) : prover.endpoint.anonymous;
    this.#prover = prover;
    this.#getToken = getToken;
    this.#social = createClient(Social, this.transport);
  }

  /** @internal A client that shares an account's proofs, and reads with its token. */
  static ofAccount(prover: Prover, getToken: GetToken): Client {
    return new Client(prover, getToken);
  }

  /** Connects to a node's HTTP port. A page of any origin may do that. */
  static connect(node: string | URL, { genesisHash }: ConnectOptions = {}): Promise<Client> {
    return guard(async () => {
      const endpoint = new Endpoint(requireNodeUrl(node));
      return new Client(new Prover(endpoint, requireGenesis(await endpoint.fetchGenesis(), genesisHash)));
    });
  }

  /** Lists one page of posts, the newest first. A thread begins with its oldest. */
  async listPosts({ author, thread, search, tag, ...page }: FeedQuery = {}): Promise<FeedPage> {
    const choices = [author, thread, search, tag].filter((choice) => choice !== undefined);
    requireArgument(choices.length <= 1, "A feed has only one of author, thread, search and tag.");
    if (author !== undefined) return this.listFeed(FeedKind.PROFILE, requireDid(author), page);
    if (thread !== undefined) return this.listFeed(FeedKind.THREAD, requirePostId(thread), page);
    if (tag !== undefined) return this.listFeed(FeedKind.TAG, tag, page);
    return search === undefined
      ? this.listFeed(FeedKind.PUBLIC, "", page)
      : this.listFeed(FeedKind.SEARCH, search, page);
  }

  /** @internal */
  listFeed(feed: FeedKind, subject: string, { pageToken, pageSize }: PageQuery): Promise<FeedPage> {
    return guard(async () => {
      const request = { feed, subject, pageToken, pageSize, minHeight: this.#prover.endpoint.heights.latest };
      const { posts, nextPageToken } = await this.#social.listPosts(request);
      return { posts, nextPageToken };
    });
  }

  /** Returns a post, or undefined if the node does not show it. */
  getPost(id: string): Promise<FeedPost | undefined> {
    return guard(async () => {
      const wanted = requirePostId(id);
      const minHeight = this.#prover.endpoint.heights.latest;
      const { posts } = await this.#social.batchGetPosts({ ids: [wanted], minHeight });
      return posts.find((post) => post.id === wanted);
    });
  }

  /**
   * Proves a post's author, time, document, attachments and place in its thread, and the same of a repost's original.
   * It does not prove the author's name or the counts.
   * Calls that are made together share one proof. A forged post throws UNEXPECTED_ANSWER.
   */
  verifyPost(post: FeedPost): Promise<PostVerification> {
    return guard(() => {
      requireArgument(post?.cursor !== undefined, "This needs a post, as listPosts and getPost return it.");
      return verifyPost(this.#prover, post);
    });
  }

  /** Proves whether one person follows another. */
  async proveFollow(follower: string, followee: string, options: ProofQuery = {}): Promise<boolean> {
    const { value } = await this.prove(stateKey.edge(requireDid(follower), requireDid(followee)), options);
    return value !== null;
  }

  /** Proves the value at a key of the state, or its absence. docs/spec/encoding.md describes both. */
  prove(key: Uint8Array, { minHeight }: ProofQuery = {}): Promise<Fact> {
    return guard(() => this.#prover.prove(key, minHeight));
  }

  /** Verifies a proof file, such as `vivim proof` writes. Only a mined chain asks the node, for its headers. */
  async verifyProof(file: Uint8Array): Promise<Facts> {
    requireArgument(file instanceof Uint8Array, "A proof file must be a Uint8Array.");
    try {
      return await this.#prover.verify(file);
    } catch (cause) {
      if (!(cause instanceof Invalid)) throw translate(cause);
      throw new VivimError("PROOF_INVALID", `The proof is invalid: ${cause.message}.`, { cause });
    }
  }

  /** Yields the chain's events once each, in order, and resumes after any outage. They are the node's word. */
  async *events({ from, signal, onRetry, ...filter }: EventQuery = {}): AsyncGenerator<Event, void> {
    const { endpoint } = this.#prover;
    const options = { signal, onRetry: (error: unknown) => onRetry?.(translate(error)) };
    try {
      const start = from ?? `${(await retry(() => endpoint.chain.getStatus({}), options)).height + 1n}:0`;
      yield* followEvents(endpoint, start, filter, options);
    } catch (error) {
      if (!signal?.aborted) throw translate(error);
    }
  }

  /** Downloads a file, and checks it against its CID. */
  async download(cid: string, { maxBytes = DEFAULT_MAX_BYTES, signal }: DownloadQuery = {}): Promise<Blob> {
    try {
      return await download(this.#prover.endpoint, cid, { maxBytes, signal, getToken: this.#getToken });
    } catch (error) {
      signal?.throwIfAborted();
      throw translate(error);
    }
  }
}

/** Parses a genesis file, which must have the wanted hash. */
export function requireGenesis(json: string, wantedHash: string | null | undefined): Genesis {
  const genesis = parseGenesis(json);
  if (wantedHash == null || String(wantedHash).trim().toLowerCase() === genesis.hash) return genesis;
  const message = `The chain ${genesis.chainId} has the genesis ${genesis.hash}, and not ${wantedHash}.`;
  throw new VivimError("OTHER_CHAIN", message);
}

// The way to one node, by gRPC-Web.
import { type Client, createClient, type Interceptor, type Transport } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { Chain } from "../gen/vivim/v1/chain_pb.js";
import { type Key, signToken } from "../protocol/signing.ts";
import { NodeClock } from "./clock.ts";
import { isClockSkew } from "./errors.ts";
import { Heights } from "./heights.ts";

const CALL_TIMEOUT_MS = 30_000;
const TOKEN_LIFETIME_MS = 120_000;

/** Returns a caller token for one call, or undefined for an anonymous one. */
export type GetToken = () => Promise<string | undefined>;

/** `interceptors` wrap every call. */
export type EndpointOptions = { clock?: NodeClock; interceptors?: Interceptor[] };

/** A refusal for the token's date has also told the node's time, so a second token is valid. */
const retryOnClockSkew: Interceptor = (next) => async (request) => {
  try {
    return await next(request);
  } catch (error) {
    if (!isClockSkew(error) || request.stream) throw error;
    return next(request);
  }
};

/** A node's address, and what its answers have shown so far. It trusts nothing yet: see `Prover`. */
export class Endpoint {
  /** The address without a last slash. It is empty for a page's own origin. */
  readonly url: string;
  readonly clock: NodeClock;
  readonly heights = new Heights();
  /** For the calls that answer everybody alike. */
  readonly anonymous: Transport;
  readonly chain: Client<typeof Chain>;
  readonly #interceptors: Interceptor[];

  constructor(url: string, { clock = new NodeClock(), interceptors = [] }: EndpointOptions = {}) {
    this.url = url.replace(/\/+$/, "");
    this.clock = clock;
    this.#interceptors = interceptors;
    this.anonymous = this.createTransport(async () => undefined);
    this.chain = createClient(Chain, this.anonymous);
  }

  /** Creates a transport whose calls carry a token, if there is one. */
  createTransport(getToken: GetToken): Transport {
    const authorize: Interceptor = (next) => async (request) => {
      const token = await getToken();
      if (token) request.header.set("authorization", `Bearer ${token}`);
      return next(request);
    };
    return createGrpcWebTransport({
      baseUrl: `${this.url}/`,
      fetch: (input, init) => this.clock.fetch(input, init),
      interceptors: [...this.#interceptors, retryOnClockSkew, authorize],
      defaultTimeoutMs: CALL_TIMEOUT_MS,
    });
  }

  /** Signs a short-lived token that only this host accepts. */
  issueToken(key: Key, chainId: string): Promise<string> {
    const { hostname } = this.url ? new URL(this.url) : location;
    return signToken(key, chainId, hostname.replace(/^\[|]$/g, ""), this.clock.now(), TOKEN_LIFETIME_MS);
  }

  /** Returns the node's genesis file. On a chain that began with tokens, only the full file has the chain's hash. */
  async fetchGenesis(): Promise<string> {
    const { genesis, fullGenesis } = await this.chain.getGenesis({});
    // A node of 0.2.0 has the whole file only in `fullGenesis`.
    return new TextDecoder().decode(fullGenesis.length > 0 ? fullGenesis : genesis);
  }
}

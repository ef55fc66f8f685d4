// The node's services, by gRPC-Web at the page's own origin.
import { createClient, type Interceptor, type Transport } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { device } from "../device/device.ts";
import { Chain } from "../gen/vivim/v1/chain_pb.js";
import { Content } from "../gen/vivim/v1/content_pb.js";
import { Graph } from "../gen/vivim/v1/graph_pb.js";
import { People } from "../gen/vivim/v1/people_pb.js";
import { Social } from "../gen/vivim/v1/social_pb.js";
import { type Key, signToken } from "../protocol/signing.ts";
import { fetchAndSyncClock, toNodeTime } from "./clock.ts";
import { getReason, isClockSkew, throwLoadError } from "./errors.ts";

const CALL_TIMEOUT_MS = 30_000;
const TOKEN_LIFETIME_MS = 120_000;

/** A refusal for the token's date has also told the node's time, so a second token is valid. */
const retryOnClockSkew: Interceptor = (next) => async (request) => {
  try {
    return await next(request);
  } catch (error) {
    if (!isClockSkew(error) || request.stream) throw error;
    return next(request);
  }
};

/** An invitation needs an account, so the first write uses it: that of a new profile, or one after a sign-in. */
const retryAsResident: Interceptor = (next) => async (request) => {
  try {
    return await next(request);
  } catch (error) {
    if (getReason(error) !== "NOT_A_RESIDENT" || request.stream || request.service.name === "Residents") throw error;
    const { moveIn } = await import("./residents.ts").catch(throwLoadError);
    await moveIn();
    return next(request);
  }
};

/** Creates a transport whose calls carry a token of the key, if there is one. */
export function createTransport(getKey: () => Key | undefined | Promise<Key>): Transport {
  const authorize: Interceptor = (next) => async (request) => {
    const key = await getKey();
    if (key) request.header.set("authorization", `Bearer ${await issueToken(key)}`);
    return next(request);
  };
  return createGrpcWebTransport({
    baseUrl: "/",
    fetch: fetchAndSyncClock,
    interceptors: [retryAsResident, retryOnClockSkew, authorize],
    defaultTimeoutMs: CALL_TIMEOUT_MS,
  });
}

/** Returns the headers that name the signed-in person in a plain request. */
export async function getViewerHeaders(): Promise<HeadersInit> {
  return device.session?.isConfirmed ? { authorization: `Bearer ${await issueToken(device.session.key)}` } : {};
}

function issueToken(key: Key): Promise<string> {
  const host = location.hostname.replace(/^\[|]$/g, "");
  return signToken(key, device.genesis.chainId, host, toNodeTime(Date.now()), TOKEN_LIFETIME_MS);
}

/** For the calls that answer everybody alike. */
export const anonymousTransport = createTransport(() => undefined);

/** Names the signed-in person once the chain knows the key, because feeds refuse its token until then. */
export const viewerTransport = createTransport(() => (device.session?.isConfirmed ? device.session.key : undefined));

/** The outbox may upload the first profile after the registration, but before the session is confirmed. */
export const sessionTransport = createTransport(() => device.session?.key);

export const chain = createClient(Chain, anonymousTransport);
export const content = createClient(Content, sessionTransport);
export const graph = createClient(Graph, anonymousTransport);
export const people = createClient(People, viewerTransport);
export const social = createClient(Social, viewerTransport);

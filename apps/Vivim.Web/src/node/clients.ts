// The node's services, by gRPC-Web at the page's own origin.
import { createClient, type Interceptor, type Transport } from "@connectrpc/connect";
import { Endpoint } from "@vivim/client/internal/node/endpoint.ts";
import { getReason, throwLoadError } from "@vivim/client/internal/node/errors.ts";
import type { Key } from "@vivim/client/internal/protocol/signing.ts";
import { Content } from "@vivim/client/protos/content_pb.js";
import { Graph } from "@vivim/client/protos/graph_pb.js";
import { People } from "@vivim/client/protos/people_pb.js";
import { Social } from "@vivim/client/protos/social_pb.js";
import { device } from "../device/device.ts";
import { clock } from "./clock.ts";

/** An invitation needs an account, so the first write uses it: that of a new profile, or one after a sign-in. */
const retryAsResident: Interceptor = (next) => async (request) => {
  try {
    return await next(request);
  } catch (error) {
    if (getReason(error) !== "NOT_A_RESIDENT" || request.stream || request.service.name === "Residents") throw error;
    const { moveIn } = await import("./invitation.ts").catch(throwLoadError);
    await moveIn(sessionTransport);
    return next(request);
  }
};

/** The node that has served this page. */
export const endpoint = new Endpoint("", { clock, interceptors: [retryAsResident] });

/** Creates a transport whose calls carry a token of the key, if there is one. */
export function createTransport(getKey: () => Key | undefined | Promise<Key>): Transport {
  return endpoint.createTransport(async () => issueToken(await getKey()));
}

/** Returns a token that names the signed-in person in a plain request. */
export function getViewerToken(): Promise<string | undefined> {
  return issueToken(getViewerKey());
}

async function issueToken(key: Key | undefined): Promise<string | undefined> {
  return key && endpoint.issueToken(key, device.genesis.chainId);
}

function getViewerKey(): Key | undefined {
  return device.session?.isConfirmed ? device.session.key : undefined;
}

/** For the calls that answer everybody alike. */
export const anonymousTransport = endpoint.anonymous;

/** Names the signed-in person once the chain knows the key, because feeds refuse its token until then. */
export const viewerTransport = createTransport(getViewerKey);

/** The outbox may upload the first profile after the registration, but before the session is confirmed. */
export const sessionTransport = createTransport(() => device.session?.key);

export const { chain } = endpoint;
export const content = createClient(Content, sessionTransport);
export const graph = createClient(Graph, anonymousTransport);
export const people = createClient(People, viewerTransport);
export const social = createClient(Social, viewerTransport);

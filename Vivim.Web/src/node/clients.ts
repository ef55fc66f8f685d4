// The node's services, by gRPC-Web at the page's own address.
import { createClient, type Interceptor } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { device } from "../device/device.ts";
import { Chain } from "../gen/vivim/v1/chain_pb.js";
import { Content } from "../gen/vivim/v1/content_pb.js";
import { Social } from "../gen/vivim/v1/social_pb.js";
import { signToken } from "../protocol/signing.ts";

export const CALL_TIMEOUT_MS = 30_000;

const TOKEN_LIFETIME_MS = 120_000;

/** It lives only in memory. */
let token: { issuedAtMs: number; text: Promise<string> } | undefined;

/** The header that names the person, or none without a session. */
export async function authorization(): Promise<Record<string, string>> {
  if (!device?.session) return {};
  const now = Date.now();
  if (!token || now < token.issuedAtMs || now > token.issuedAtMs + TOKEN_LIFETIME_MS / 2) {
    const host = location.hostname.replace(/^\[|]$/g, "");
    token = { issuedAtMs: now, text: signToken(device.session.key, device.genesis.chainId, host, now, TOKEN_LIFETIME_MS) };
  }
  return { authorization: `Bearer ${await token.text}` };
}

const authorize: Interceptor = (next) => async (request) => {
  for (const [name, value] of Object.entries(await authorization())) request.header.set(name, value);
  return next(request);
};

export const transport = createGrpcWebTransport({ baseUrl: "/", interceptors: [authorize], defaultTimeoutMs: CALL_TIMEOUT_MS });

export const chain = createClient(Chain, transport);
export const content = createClient(Content, transport);
export const social = createClient(Social, transport);

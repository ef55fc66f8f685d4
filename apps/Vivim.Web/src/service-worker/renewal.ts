// A push service may end a subscription while the app is closed. Nobody would then learn of another message.
import { createClient } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { parseGenesis } from "@vivim/client/internal/protocol/genesis.ts";
import { signToken } from "@vivim/client/internal/protocol/signing.ts";
import { WebPush } from "@vivim/client/protos/web_push_pb.js";
import { openDatabase, type Session } from "../device/database.ts";
import { renewPushes } from "../web-push/subscription.ts";
import { worker } from "./scope.ts";

const TOKEN_LIFETIME_MS = 120_000;

/** Subscribes anew, as the key that is signed in. */
export async function renewSubscription(): Promise<void> {
  const database = await openDatabase();
  const [genesis, session] = await Promise.all([
    database.get("genesis", "current"),
    database.get("session", "current"),
  ]);
  if (!genesis || !session) return;
  // This device's clock may be too far off for a token.
  const nodeTimeMs = Date.parse((await fetch("/icon.svg", { cache: "no-store" })).headers.get("date") ?? "");
  const host = location.hostname.replace(/^\[|]$/g, "");
  const { chainId } = parseGenesis(genesis);
  const token = await signToken((session as Session).key, chainId, host, nodeTimeMs || Date.now(), TOKEN_LIFETIME_MS);
  const transport = createGrpcWebTransport({
    baseUrl: "/",
    interceptors: [
      (next) => (request) => {
        request.header.set("authorization", `Bearer ${token}`);
        return next(request);
      },
    ],
  });
  await renewPushes(worker.registration, createClient(WebPush, transport));
}

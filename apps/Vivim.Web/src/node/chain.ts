// The browser's one stream. HTTP/1.1 gives a browser six connections to a node, so a stream per tab would hang them all.
import type { CallOptions } from "@connectrpc/connect";
import { parseCursor } from "@vivim/client/internal/node/cursor.ts";
import { backOff } from "@vivim/client/internal/node/retry.ts";
import { EVENTS_IDLE_TIMEOUT_MS, readUntilIdle } from "@vivim/client/internal/node/streams.ts";
import { device, getViewer } from "../device/device.ts";
import { createStore } from "../device/store.ts";
import { type Connection, publish, runAsLeader, subscribe } from "../device/tabs.ts";
import { chain } from "./clients.ts";

const PERSONAL_EVENTS = [
  "REPLIED",
  "QUOTED",
  "REPOSTED",
  "MENTIONED",
  "REACTED",
  "FOLLOWED",
  "FRIEND_REQUESTED",
  "FRIEND_ACCEPTED",
  "FRIEND_DECLINED",
  "UNFRIENDED",
];

/** The state of the connection, as any tab has last seen it. */
export const connection = createStore<Connection>("up");

/** Tells all tabs of new blocks, and of events that concern the user. These are only hints, so a gap does no harm. */
export function watchChain(): void {
  subscribe("connection", connection.set);
  if ("locks" in navigator) {
    // The leader may be backing off, and a new tab must learn of another chain at once.
    void checkStatus();
    runAsLeader("stream", streamForever);
  } else {
    void pollForever();
  }
}

/** Returns the node's height, if it answers and runs the pinned chain. */
async function checkStatus(): Promise<bigint | undefined> {
  try {
    const { genesisHash, height } = await chain.getStatus({});
    const isPinnedChain = genesisHash === device.genesis.hash;
    publish("connection", isPinnedChain ? "up" : "other-chain");
    return isPinnedChain ? height : undefined;
  } catch {
    publish("connection", "down");
    return undefined;
  }
}

/** Outside a secure context the tabs cannot elect a leader, so none may hold a connection. */
async function pollForever(): Promise<never> {
  for (;;) {
    if (!document.hidden && (await checkStatus()) !== undefined) publish("block", null);
    await backOff(Infinity);
  }
}

async function streamForever(): Promise<never> {
  for (let attempt = 0; ; attempt++) {
    const height = await checkStatus();
    if (height !== undefined && (await relayEvents(height))) attempt = 0;
    await backOff(attempt);
  }
}

/** Relays the events after a height until the stream breaks. Returns whether the stream had caught up. */
async function relayEvents(height: bigint): Promise<boolean> {
  const viewer = getViewer();
  // A visitor needs only the progress messages. An empty filter would match every event, so it names a rare one.
  const filter = viewer ? { subjects: [viewer], types: PERSONAL_EVENTS } : { types: ["RULES_SCHEDULED"] };
  const request = { ...filter, from: `${height + 1n}:0`, watch: true };
  const open = (options: CallOptions) => chain.subscribeEvents(request, options);
  let cursor = "";
  try {
    for await (const { item } of readUntilIdle(open, EVENTS_IDLE_TIMEOUT_MS)) {
      publish("connection", "up");
      if (item.case === "event" && item.value.actor !== viewer) {
        publish("notified", parseCursor(item.value.cursor).height);
      } else if (item.case === "progress" && item.value !== cursor) {
        if (cursor === "") publish("streamOpened", null);
        cursor = item.value;
        publish("block", null);
      }
    }
  } catch {
    // The next status check tells whether the node is down.
  }
  return cursor !== "";
}

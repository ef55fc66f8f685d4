// The browser's one stream. HTTP/1.1 gives a browser six connections to a node, so a stream per tab would hang them all.
import { device, getViewer } from "../device/device.ts";
import { createStore } from "../device/store.ts";
import { type Connection, publish, runAsLeader, subscribe } from "../device/tabs.ts";
import type { Checkpoint } from "../protocol/mining.ts";
import { chain } from "./clients.ts";
import { parseCursor } from "./cursor.ts";
import { backOff } from "./retry.ts";

/** The node repeats its progress every 15 s. */
const IDLE_TIMEOUT_MS = 45_000;

const PERSONAL_EVENTS = [
  "REPLIED",
  "QUOTED",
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

/** On a mined chain, a block that this browser has verified as final, and that the node's branch lacks. */
export const lostCheckpoint = createStore<Checkpoint | undefined>(undefined);

/** Returns the node's genesis file. On a chain that began with tokens, only the full file has the chain's hash. */
export async function fetchGenesis(): Promise<string> {
  const { genesis, fullGenesis } = await chain.getGenesis({});
  return new TextDecoder().decode(fullGenesis.length > 0 ? fullGenesis : genesis);
}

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
  const idle = new AbortController();
  let timer = setTimeout(() => idle.abort(), IDLE_TIMEOUT_MS);
  let cursor = "";
  try {
    for await (const { item } of chain.subscribeEvents(request, { signal: idle.signal, timeoutMs: 0 })) {
      clearTimeout(timer);
      timer = setTimeout(() => idle.abort(), IDLE_TIMEOUT_MS);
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
  clearTimeout(timer);
  return cursor !== "";
}

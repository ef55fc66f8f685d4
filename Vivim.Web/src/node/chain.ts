// The browser's one stream. Over HTTP/1.1 a browser has six connections to a node, so a stream for each tab would soon hang all of them.
import { device } from "../device/device.ts";
import { lead, publish } from "../device/tabs.ts";
import { chain } from "./clients.ts";
import { pause } from "./errors.ts";

/** The node repeats its progress every 15 s. */
const SILENCE_MS = 45_000;

const NOTIFYING = ["REPLIED", "QUOTED", "MENTIONED", "REACTED", "FOLLOWED", "FRIEND_REQUESTED"];

export const fetchGenesis = async (): Promise<string> => new TextDecoder().decode((await chain.getGenesis({})).genesis);

/** Tells all tabs of new blocks, and of events that concern a person. The events are only hints, so a break needs no cursor. */
export const watchChain = (did: string): Promise<never> =>
  lead("stream", async () => {
    for (let attempt = 0; ; attempt++) {
      try {
        const { genesisHash, height } = await chain.getStatus({});
        if (genesisHash !== device.genesis.hash) publish("connection", "other-chain");
        else await follow(did, height, () => (attempt = 0));
      } catch {
        publish("connection", "down");
      }
      await pause(attempt);
    }
  });

async function follow(did: string, height: bigint, onHeard: () => void): Promise<void> {
  const silence = new AbortController();
  const expectWord = () => setTimeout(() => silence.abort(), SILENCE_MS);
  let [timer, cursor] = [expectWord(), ""];
  try {
    const request = { from: `${height + 1n}:0`, subjects: [did], types: NOTIFYING, watch: true };
    for await (const { item } of chain.subscribeEvents(request, { signal: silence.signal, timeoutMs: 0 })) {
      clearTimeout(timer);
      timer = expectWord();
      onHeard();
      publish("connection", "up");
      if (item.case === "event" && item.value.actor !== did) publish("notified", null);
      if (item.case !== "progress" || item.value === cursor) continue;
      cursor = item.value;
      publish("block", null);
    }
  } finally {
    clearTimeout(timer);
  }
}

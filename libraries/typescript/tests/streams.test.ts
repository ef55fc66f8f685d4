// Streams that run for months.
import { equal, rejects } from "node:assert/strict";
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { Endpoint } from "../src/node/endpoint.ts";
import { fetchAbortably } from "../src/node/fetch.ts";
import { followEvents } from "../src/node/streams.ts";

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

test("an abort closes the connection, also after a garbage collection", { timeout: 20_000 }, async (context) => {
  const server = createServer((_, response) => response.write("first")).listen(0, "127.0.0.1");
  context.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const stop = new AbortController();
  const requested = once(server, "request");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // These are the options of Connect's calls.
  const options = { method: "POST", body: "call", redirect: "error", signal: stop.signal } as const;
  const reader = await fetchAbortably(url, options).then(({ body }) => body!.getReader());
  const response: ServerResponse = (await requested)[1];
  await reader.read();
  for (let round = 0; round < 3; round++) {
    await setImmediate();
    collectGarbage();
  }

  stop.abort();

  await Promise.all([once(response, "close"), rejects(reader.read(), { name: "AbortError" })]);
});

test("a long stream is renewed, without a gap or a repeat", async () => {
  let calls = 0;
  async function* subscribeEvents({ from }: { from: string }) {
    calls++;
    for (let height = parseInt(from); ; height++) {
      yield { item: { case: "event", value: { cursor: `${height}:0`, nextCursor: `${height + 1}:0` } } };
    }
  }

  let expected = 0;
  for await (const { cursor } of followEvents({ chain: { subscribeEvents } } as unknown as Endpoint, "0:0", {}, {})) {
    equal(cursor, `${expected++}:0`);
    if (expected === 25_000) break;
  }

  equal(calls, 3);
});

// Server streams that notice a dead connection, and the chain's events without a gap.
import type { CallOptions } from "@connectrpc/connect";
import type { Event } from "../gen/vivim/v1/chain_pb.js";
import type { Endpoint } from "./endpoint.ts";
import { getReason, isRetryable } from "./errors.ts";
import { backOff, type RetryOptions } from "./retry.ts";

/** An event must match every list that is not empty. docs/spec/events.md has the types. */
export type EventFilter = { types?: string[]; authors?: string[]; subjects?: string[] };

/** The node repeats its progress every 15 s. */
export const EVENTS_IDLE_TIMEOUT_MS = 45_000;

/** Connect holds about a kilobyte for each item until its stream ends. */
const MAX_ITEMS = 10_000;

/**
 * Reads a stream, and fails it when the node stays silent. The time that the reader takes does not count.
 * It also ends a long stream, which the caller then opens again.
 */
export async function* readUntilIdle<T>(
  open: (options: CallOptions) => AsyncIterable<T>,
  idleTimeoutMs: number,
  signal?: AbortSignal,
): AsyncGenerator<T> {
  const stop = new AbortController();
  const abort = () => stop.abort();
  let count = 0;
  let timer = setTimeout(abort, idleTimeoutMs);
  signal?.addEventListener("abort", abort);
  try {
    if (signal?.aborted) return;
    for await (const item of open({ signal: stop.signal, timeoutMs: 0 })) {
      clearTimeout(timer);
      yield item;
      if (++count === MAX_ITEMS) return;
      timer = setTimeout(abort, idleTimeoutMs);
    }
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
    abort();
  }
}

/** Yields each event from a cursor on once, in order, across any outage. It ends when `signal` aborts. */
export async function* followEvents(
  { chain }: Endpoint,
  from: string,
  filter: EventFilter,
  { signal, onRetry }: RetryOptions,
): AsyncGenerator<Event> {
  let cursor = from;
  let isCursorAccepted = false;
  for (let attempt = 0; !signal?.aborted; attempt++) {
    const open = (options: CallOptions) => chain.subscribeEvents({ ...filter, from: cursor, watch: true }, options);
    try {
      for await (const { item } of readUntilIdle(open, EVENTS_IDLE_TIMEOUT_MS, signal)) {
        attempt = 0;
        isCursorAccepted = true;
        if (item.case === "progress") cursor = item.value;
        if (item.case !== "event") continue;
        cursor = item.value.nextCursor;
        yield item.value;
      }
    } catch (error) {
      if (signal?.aborted) return;
      // Behind one address, the next node may not have caught up with the last one.
      const isBehind = isCursorAccepted && getReason(error) === "CURSOR_IN_FUTURE";
      if (!isRetryable(error) && !isBehind) throw error;
      onRetry?.(error);
    }
    await backOff(attempt, signal);
  }
}

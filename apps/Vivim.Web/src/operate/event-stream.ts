// One Watch stream for all tabs. They share six HTTP/1.1 connections, so a stream per tab would hang them.
import { backOff } from "@vivim/client/internal/node/retry.ts";
import { createStore } from "../device/store.ts";
import { describeError } from "../node/errors.ts";
import { supervision } from "./clients.ts";
import { insertEvent, MAX_EVENTS, type NodeEvent } from "./event-log.ts";

/** `lost` counts the events that a node dropped unread. `error` says why the stream is broken. */
export type EventLog = { events: NodeEvent[]; lost: bigint; error?: string };

const NAME = "vivim-supervision";
const EMPTY: EventLog = { events: [], lost: 0n };
const BATCH_MS = 100;

/** The stream has no heartbeat, so only a renewal ends a connection that has died silently. */
const RENEWAL_MS = 60_000;

/** The log, while `watchEvents` runs. */
export const eventLog = createStore(EMPTY);

/** Follows the tab that holds the stream, and takes over when that tab leaves. Returns a function that stops. */
export function watchEvents(): () => void {
  const controller = new AbortController();
  const { signal } = controller;
  const channel = new BroadcastChannel(NAME);
  channel.onmessage = ({ data }: MessageEvent<EventLog | "request">) => {
    if (data !== "request") eventLog.set(data);
  };
  channel.postMessage("request");
  navigator.locks
    .request(NAME, { signal }, () => lead(channel, signal))
    .catch((error) => {
      if (!signal.aborted) reportError(error);
    });
  return () => {
    controller.abort();
    channel.close();
    eventLog.set(EMPTY);
  };
}

async function lead(channel: BroadcastChannel, signal: AbortSignal): Promise<void> {
  let log = eventLog.get();
  let timer: number | undefined;

  function publish(): void {
    timer = undefined;
    if (signal.aborted) return;
    eventLog.set(log);
    channel.postMessage(log);
  }

  function update(change: Partial<EventLog>): void {
    log = { ...log, ...change };
    timer ??= window.setTimeout(publish, BATCH_MS);
  }

  channel.onmessage = publish;
  for (let attempt = 0; !signal.aborted; attempt++) {
    const renewal = AbortSignal.timeout(RENEWAL_MS);
    const options = { signal: AbortSignal.any([signal, renewal]), timeoutMs: 0 };
    try {
      for await (const { node, item } of supervision.watch({ last: MAX_EVENTS, skipRoutine: true }, options)) {
        attempt = 0;
        if (item.case === "event") {
          update({ events: insertEvent(log.events, { ...item.value, node }), error: undefined });
        } else if (item.case === "lost") {
          update({ lost: log.lost + item.value });
        }
      }
    } catch (error) {
      update({ error: renewal.aborted ? undefined : describeError(error) });
    }
    if (!options.signal.aborted) await backOff(attempt);
  }
}

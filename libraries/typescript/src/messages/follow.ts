// Keeps a device level with its mailbox.
import type { MailboxSignal } from "../gen/vivim/v1/messaging_pb.js";
import { isClockSkew, isRetryable } from "../node/errors.ts";
import { backOff } from "../node/retry.ts";
import { readUntilIdle } from "../node/streams.ts";
import type { Claim } from "./circles/mailbox.ts";
import { getRemembered } from "./circles/remembered-keys.ts";
import { coalesce } from "./coalesce.ts";
import type { MessageDevice } from "./device.ts";
import { sync } from "./operations.ts";
import { sendFiles } from "./sending.ts";

/** `onRefusal` gets a failure that waiting alone does not mend. It pauses, or throws to end the loop. */
export type FollowOptions = {
  claim?: Claim;
  signal?: AbortSignal;
  /** Subscribes to the event "sendingDelayed" of all that share the store. Returns a function that unsubscribes. */
  watchDelays: (handle: () => void) => () => void;
  onSignal?: (signal: MailboxSignal) => void;
  onSynchronized?: () => unknown;
  onRetry?: (error: unknown) => void;
  onRefusal: (error: unknown) => Promise<unknown>;
};

/** The node signals at least every 30 s. */
const IDLE_TIMEOUT_MS = 75_000;

/** Synchronises whenever the node signals a change, until `signal` aborts. It outlasts any outage. */
export async function followMailbox(device: MessageDevice, options: FollowOptions): Promise<void> {
  const { signal, onSynchronized, onRetry, onRefusal } = options;
  for (let attempt = 0; !signal?.aborted; attempt++) {
    try {
      await followStream(device, options, () => {
        attempt = 0;
        return onSynchronized?.();
      });
    } catch (error) {
      if (signal?.aborted) return;
      // A refusal for the token's date has also told the node's time.
      if (isRetryable(error) || isClockSkew(error)) onRetry?.(error);
      else await onRefusal(error);
    }
    getRemembered(device).clear();
    // A node that was away may have been restored, and lack the key package.
    device.shownUseMs = 0;
    await backOff(attempt, signal);
  }
}

/** A call makes many signals, so those that come during one synchronisation share the next. */
async function followStream(
  device: MessageDevice,
  options: FollowOptions,
  onSynchronized: () => unknown,
): Promise<void> {
  const { claim, signal, watchDelays, onSignal, onRetry } = options;
  const stop = new AbortController();
  const abort = () => stop.abort();
  const upload = coalesce(() => sendFiles(device));
  const synchronize = coalesce(async () => {
    await sync(device, claim);
    // Messages go on arriving meanwhile. After a failure, the node's next signal brings another attempt.
    upload().catch((error: unknown) => signal?.aborted || onRetry?.(error));
    await onSynchronized();
  });
  const signals = readUntilIdle((call) => device.messaging.watchMailbox({}, call), IDLE_TIMEOUT_MS, stop.signal);
  let last: Promise<void> | undefined;

  function request(): void {
    last = synchronize();
    last.catch(abort);
  }

  signal?.addEventListener("abort", abort);
  // A call can fail while the stream lives on, as when a browser notices another network. Its event would then wait
  // for the node's next signal.
  const unsubscribe = watchDelays(request);
  try {
    for (let next = await signals.next(); !next.done; next = await signals.next()) {
      request();
      onSignal?.(next.value);
    }
  } finally {
    unsubscribe();
    signal?.removeEventListener("abort", abort);
    // If its failure has ended the stream, that is the one to report.
    await last;
  }
}

import { isRetryable } from "./errors.ts";

const FIRST_DELAY_MS = 500;
const MAX_DELAY_MS = 8_000;

/** `onRetry` learns of each temporary failure, and `signal` prevents further attempts. */
export type RetryOptions = { onRetry?: (error: unknown) => void; signal?: AbortSignal };

/**
 * Waits twice as long with each attempt, from 0, or until `signal` aborts.
 * Jitter keeps devices from returning to a node all at once.
 */
export function backOff(attempt: number, signal?: AbortSignal): Promise<void> {
  const delayMs = Math.min(MAX_DELAY_MS, FIRST_DELAY_MS * 2 ** attempt) * (1 - Math.random() / 2);
  return new Promise((resolve) => {
    function end(): void {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    }

    const timer = setTimeout(end, signal?.aborted ? 0 : delayMs);
    signal?.addEventListener("abort", end);
  });
}

/** Repeats work for as long as its failures are temporary. */
export async function retry<T>(work: () => Promise<T>, { onRetry, signal }: RetryOptions = {}): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    signal?.throwIfAborted();
    try {
      return await work();
    } catch (error) {
      if (!isRetryable(error)) throw error;
      onRetry?.(error);
      await backOff(attempt, signal);
    }
  }
}

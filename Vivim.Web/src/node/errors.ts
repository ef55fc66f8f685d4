// What to do about a failed call: docs/spec/errors.md.
import { ConnectError } from "@connectrpc/connect";
import { ErrorInfoSchema, RetryInfoSchema } from "../gen/google/rpc/error_details_pb.js";
import { Invalid } from "../protocol/encoding.ts";
import { t } from "../strings.ts";

const FIRST_PAUSE_MS = 500;
const LONGEST_PAUSE_MS = 10_000;

/** These have no RetryInfo, but the page's next attempt does what they ask for. */
const PASSING = ["DEADLINE_EXCEEDED", "INTERNAL", "SESSION_UNKNOWN", "CHECKSUM_MISMATCH", "NONCE_CONFLICT"];

/** Undefined unless the node itself has refused the call. */
export const reasonOf = (error: unknown): string | undefined =>
  error instanceof ConnectError ? error.findDetails(ErrorInfoSchema)[0]?.reason : undefined;

/** Whether no answer has come from the node. A proxy's error page counts as none. */
export const isUnreachable = (error: unknown): boolean => error instanceof ConnectError && reasonOf(error) === undefined;

export const isTemporary = (error: unknown): boolean =>
  error instanceof ConnectError
  && (isUnreachable(error) || error.findDetails(RetryInfoSchema).length > 0 || PASSING.includes(reasonOf(error)!));

/** A sentence for the person. */
export function describe(error: unknown): string {
  if (error instanceof Invalid) return t.problem.wrong(error.message);
  if (isUnreachable(error)) return t.problem.unreachable;
  if (error instanceof ConnectError) return t.problem.reasons[reasonOf(error)!] ?? t.problem.refused(error.rawMessage);
  return error instanceof Error ? error.message : String(error);
}

/** Doubles with each attempt, from 0. Jitter keeps the pages that have lost a node together from returning together. */
export const pause = (attempt: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** attempt) * (1 - Math.random() / 2)));

/** Repeats work for as long as its failures are temporary, and reports each of them. */
export async function patiently<T>(work: () => Promise<T>, report?: (error: unknown) => void, signal?: AbortSignal): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    signal?.throwIfAborted();
    try {
      return await work();
    } catch (error) {
      if (!isTemporary(error)) throw error;
      report?.(error);
      await pause(attempt);
    }
  }
}

// What a failed call means: docs/reference/errors.md.
import { ConnectError } from "@connectrpc/connect";
import { ErrorInfoSchema, RetryInfoSchema } from "../gen/google/rpc/error_details_pb.js";

/** These have no RetryInfo, but the next attempt does what they ask for. */
const RETRYABLE = ["DEADLINE_EXCEEDED", "INTERNAL", "SESSION_UNKNOWN", "CHECKSUM_MISMATCH", "NONCE_CONFLICT"];

/** This device refuses a step. Its reason is one of docs/reference/errors.md. */
export class Refusal extends Error {
  readonly reason: string;

  constructor(reason: string, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** The chain has refused an action, or would. The reason is the code of its receipt. */
export class ActionRefused extends Refusal {
  constructor(code: string) {
    super(code, `The chain refused this action: ${code}.`);
  }
}

/** Code that has not loaded. A browser may remember the failure until the page is reloaded. */
export class LoadError extends Error {}

/** The reason for which the node has refused a call. Undefined for any other error. */
export function getReason(error: unknown): string | undefined {
  return error instanceof ConnectError ? error.findDetails(ErrorInfoSchema)[0]?.reason : undefined;
}

/** Where the node's events begin, if it has refused a call for an earlier cursor. */
export function getOldestCursor(error: unknown): string | undefined {
  const info = error instanceof ConnectError ? error.findDetails(ErrorInfoSchema)[0] : undefined;
  return info?.reason === "CURSOR_TOO_OLD" ? `${info.metadata.oldestHeight}:0` : undefined;
}

/** The original's id, if the node has refused an action for naming a repost. */
export function getOriginal(error: unknown): string | undefined {
  const info = error instanceof ConnectError ? error.findDetails(ErrorInfoSchema)[0] : undefined;
  return info?.reason === "POST_IS_REPOST" ? info.metadata.post : undefined;
}

/** Whether the same call may succeed later. */
export function isRetryable(error: unknown): boolean {
  if (!(error instanceof ConnectError) || isEncodingError(error)) return false;
  const reason = getReason(error);
  return reason === undefined || RETRYABLE.includes(reason) || error.findDetails(RetryInfoSchema).length > 0;
}

/** Whether a field has the wrong type. Protobuf has no class for that, and Connect passes it off as a failed call. */
export function isEncodingError(error: unknown): boolean {
  return error instanceof Error && getReason(error) === undefined && error.message.includes("cannot encode field");
}

/** Whether the node has refused a token for its date. */
export function isClockSkew(error: unknown): boolean {
  const reason = getReason(error);
  return reason === "TOKEN_EXPIRED" || reason === "TOKEN_NOT_YET_VALID";
}

/** Explains a failed `import()`. */
export function throwLoadError(cause: unknown): never {
  throw new LoadError("A part of the app did not load. Reload the page once the node can be reached.", { cause });
}

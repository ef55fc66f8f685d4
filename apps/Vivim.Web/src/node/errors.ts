// Puts the errors of docs/reference/errors.md into words for the user.
import { ConnectError } from "@connectrpc/connect";
import { ActionRefused, getReason } from "@vivim/client/internal/node/errors.ts";
import { Invalid } from "@vivim/client/internal/protocol/encoding.ts";

const EXPLANATIONS: Record<string, string> = {
  NOT_A_PERSON: "This browser's key no longer belongs to your account. Sign out in Settings, then sign in again.",
  SIGNER_NOT_AUTHORIZED: "This browser's key may not do that for your account. Sign out, and have it approved again.",
  TOKEN_EXPIRED: "This device's clock is behind the node's. Set the clock.",
  TOKEN_NOT_YET_VALID: "This device's clock is ahead of the node's. Set the clock.",
  POST_DELETED: "The post that this refers to has been deleted.",
  REPLIES_LIMITED: "The author of this thread has limited who can reply.",
  ALREADY_REPOSTED: "You have already reposted this post.",
  POST_IS_REPOST: "This post is a repost. It cannot be edited, and answers go to its original.",
  BLOCKED: "Somebody whom this addresses has blocked you.",
  ALREADY_BLOCKED: "You have already blocked this person publicly.",
  NOT_BLOCKED: "You have not blocked this person publicly.",
  ALREADY_HIDDEN: "You have already hidden this reply.",
  NOT_HIDDEN: "This reply is not hidden.",
  PERSON_UNKNOWN: "This names a DID that nobody on this chain has.",
  PERSON_DELETED: "This person has deleted their account.",
  ACCOUNT_DELETED: "Your account has been deleted. For 72 hours after that, your recovery code restores it.",
  TOO_MANY_EDITS: "A post can be edited at most 99 times.",
  TOO_MANY_DEVICES: "An account has at most 16 devices, and each grant takes one. Revoke one first.",
  ALREADY_REQUESTED: "There is already a friendship or a friend request between you.",
  NO_REQUEST: "The friend request has been withdrawn, or has expired.",
  VOTING_OVER: "The voting has ended.",
  NOT_AN_ELECTOR: "This validator no longer lets you vote for it.",
  BALANCE_TOO_LOW: "Your balance does not cover this.",
  FEE_TOO_LOW: "The chain has raised its fee. Start this action anew.",
  CANDIDATE_UNKNOWN: "This validator is not a candidate.",
  STAKE_TOO_LOW: "The amount is too small: it is worth less than one share of this candidate's pool.",
  NOT_ENOUGH_STAKE: "You have less than that with this candidate.",
  POOL_CLOSED: "This candidate takes no delegations while its operator's own stake is too low.",
  POOL_EMPTY: "This candidate's stake has been slashed to nothing.",
  SLASH_PENDING: "This candidate takes no delegations while a slash is in escrow.",
  TOMBSTONED: "This validator has signed twice, and is never elected by stake again.",
  TOO_MANY_DELEGATIONS: "An account has stake with at most 16 candidates, and at most 64 amounts that are unbonding.",
  STILL_UNBONDING: "Your tokens are still unbonding.",
  NOTHING_TO_WITHDRAW: "You have nothing to withdraw.",
  LABEL_UNKNOWN: "The labeler has lifted this label.",
  ALREADY_APPEALED: "You have already appealed against this label.",
  UNDO_TOO_LATE: "The 72 hours in which this change could be undone are over.",
  KEYS_CHANGED: "Your account's keys have changed meanwhile. Try again.",
  TOO_MANY_KEY_OPERATIONS: "An account can change its keys at most 16 times in 72 hours.",
  DOMAIN_UNKNOWN: "You have not claimed a domain.",
};

/** The node's own sentences for these say "try again", after which a person would send everything twice. */
const DELAYS: Record<string, string> = {
  DATABASE_UNAVAILABLE: "The node's database is away for now.",
  OUTCOME_UNKNOWN: "The node has not confirmed this yet.",
};

/** Turns an error into a sentence for the user. */
export function describeError(error: unknown): string {
  if (error instanceof Invalid) return `The node's answer is wrong: ${error.message}.`;
  if (error instanceof ActionRefused) return describeCode(error.reason);
  if (error instanceof ConnectError) {
    const reason = getReason(error);
    if (reason === undefined) return "The node cannot be reached.";
    return EXPLANATIONS[reason] ?? `The node refused: ${error.rawMessage}`;
  }
  return error instanceof Error ? error.message : String(error);
}

/** Describes a temporary failure of work that the app repeats by itself. */
export function describeDelay(error: unknown): string {
  return DELAYS[getReason(error) ?? ""] ?? describeError(error);
}

/** Turns the code of a failed transaction into a sentence for the user. */
export function describeCode(code: string): string {
  return EXPLANATIONS[code] ?? `The chain refused this action: ${code}.`;
}

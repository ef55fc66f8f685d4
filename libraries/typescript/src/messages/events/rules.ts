// What an event may hold: docs/spec/messages.md#events. No node can check that, so the sender and every reader do.
import { create, fromJson, type JsonValue, toBinary } from "@bufbuild/protobuf";
import { StructSchema } from "@bufbuild/protobuf/wkt";
import {
  CallOutcome,
  type MessageAttachment,
  MessageContentSchema,
  type MessageEvent,
  type MessageTool,
  MessageType,
  type Poll,
  type SocialMessage,
} from "../../gen/vivim/v1/message_pb.js";
import { isDid } from "../../protocol/did.ts";
import { ensure, Invalid, utf8 } from "../../protocol/encoding.ts";
import { KEY_BYTES } from "../crypto/boxes.ts";
import { isId } from "./conversation.ts";

/** The largest event, in bytes. */
export const MAX_EVENT_BYTES = 192 * 1024;

/** The most options of a poll. */
export const MAX_POLL_OPTIONS = 10;

/** The most messages that one message quotes. */
export const MAX_SHARED = 200;

/** The options of a poll that asks for consent. */
export const CONSENT_OPTIONS = ["Allow", "Refuse"];

/** The end of the year 9999. */
export const MAX_TIME_MS = 253_402_300_799_999n;

/** A sequence is a time in microseconds, and must stay a date. */
export const MAX_SEQUENCE = MAX_TIME_MS * 1_000n;

const MAX_TEXT_BYTES = 64 * 1024;
const MAX_LABEL_BYTES = 255;
const MAX_ALT_BYTES = 2_000;
const MAX_REACTION_BYTES = 64;
const MAX_ATTACHMENTS = 16;
const MAX_METADATA_BYTES = 8 * 1024;
const MAX_METADATA_DEPTH = 16;
const MAX_TOOL_DEPTH = 64;
const CALL_SESSION_BYTES = 32;

/** A CIDv1 of a raw or dag-pb block with SHA-256, in its one spelling. */
const CID = /^baf(kr|yb)ei[a-h][a-z2-7]{50}[aeimquy4]$/;

/** The white space of .NET, so that all devices refuse the same texts. */
const isBlank = (text: string) => /^\p{White_Space}*$/u.test(text);

/** The type of a message whose first attachment has a media type. */
export function classify(mediaType: string): MessageType {
  const [kind] = mediaType.split("/");
  if (kind === "image") return MessageType.IMAGE;
  if (kind === "video") return MessageType.VIDEO;
  return kind === "audio" ? MessageType.AUDIO : MessageType.FILE;
}

/** Whether an event deletes its conversation so far, for its sender's own devices. */
export function isChatDeletion({ action }: MessageEvent): boolean {
  return action.case === "delete" && action.value.isOfChat;
}

/** Throws Invalid with the rule that an event breaks. `isByAgent` says that an AI's device has signed it. */
export function validateEvent({ action, timestampMs, expiresMs }: MessageEvent, isByAgent: boolean): void {
  ensureTime(timestampMs, "the timestamp");
  ensureTime(expiresMs, "the expiry");
  ensure(action.case, "the message is of a kind that this version does not know");
  if (action.case === "message") return validateMessage(action.value, isByAgent);
  ensureId(action.value.target);
  switch (action.case) {
    case "edit":
      ensureSize(action.value.text, MAX_TEXT_BYTES, "a text");
      return ensure(!isByAgent, "an agent's device may not edit");
    case "delete":
      return ensure(expiresMs === 0n, "a deletion does not expire");
    case "react":
      return ensureSize(action.value.emoji, MAX_REACTION_BYTES, "a reaction");
    case "vote":
      ensure(action.value.vote?.person === "", "a vote is missing, or names its person");
      return ensure(!isByAgent, "an agent's device may not vote");
    case "signal":
      ensure(expiresMs > 0n, "a call's signal must expire");
      ensure(action.value.session.length === CALL_SESSION_BYTES, "a call's signal names no session");
      return ensure(!isByAgent, "an agent's device may not take part in a call");
    case "report":
      ensure(
        [CallOutcome.DECLINED, CallOutcome.ANSWERED].includes(action.value.outcome),
        "a call's report has no outcome",
      );
      return ensure(!isByAgent, "an agent's device may not take part in a call");
  }
}

function validateMessage(message: SocialMessage, isByAgent: boolean): void {
  const { id, sender, recipients, timestampMs, reactions, expiresMs, earlierTexts, conversation, sequence } = message;
  const derived = [id, sender, recipients.length, timestampMs, reactions.length, expiresMs, earlierTexts.length];
  const flags = [
    conversation,
    sequence,
    message.isDeleted,
    message.isByFormerKey,
    message.isPending,
    message.delivery,
    message.gap,
  ];
  ensure(![...derived, ...flags].some(Boolean), "a message may not state the fields that its readers derive");
  const { text, language, ai, tool } = message.content ?? create(MessageContentSchema);
  ensureSize(text, MAX_TEXT_BYTES, "a text");
  ensureSize(language, MAX_LABEL_BYTES, "a language");
  ensureSize(ai, MAX_LABEL_BYTES, "an AI's name");
  [message.threadId, message.replyTo].filter(Boolean).forEach(ensureId);
  if (message.metadata) validateMetadata(message.metadata);
  ensure(message.attachments.length <= MAX_ATTACHMENTS, `a message has at most ${MAX_ATTACHMENTS} attachments`);
  message.attachments.forEach(validateAttachment);

  const isOfTool = message.type === MessageType.TOOL_CALL || message.type === MessageType.TOOL_RESULT;
  const isOfAi = isByAgent || isOfTool || message.type === MessageType.AI_RESPONSE;
  ensure(!isOfAi || !isBlank(ai), "a message of an AI must name it");
  ensure(isOfTool === (tool !== undefined), "only tool calls and their results name a tool, and they must");
  if (tool) validateTool(tool);
  ensure(
    (message.type === MessageType.CALL) === (message.call !== undefined),
    "only a call describes one, and it must",
  );
  ensure(!isByAgent || !message.call, "an agent's device may not take part in a call");
  validateType(message, text);

  if (!message.poll && message.shared.length === 0) return;
  ensure(message.type === MessageType.TEXT && !message.isPost, "only a text message has a poll, or quotes others");
  if (message.poll) validatePoll(message.poll);
  ensure(message.shared.length <= MAX_SHARED, `a message quotes at most ${MAX_SHARED} others`);
  for (const quoted of message.shared) {
    ensure(isDid(quoted.author), "a person must be named by a did:vivim");
    ensureTime(quoted.timestampMs, "the timestamp");
    ensureSize(quoted.ai, MAX_LABEL_BYTES, "an AI's name");
  }
}

function validateType({ type, attachments: [first], isPost, call }: SocialMessage, text: string): void {
  switch (type) {
    case MessageType.TEXT:
    case MessageType.AI_RESPONSE:
      return ensure(!isBlank(text), "the message is empty");
    case MessageType.IMAGE:
    case MessageType.VIDEO:
    case MessageType.AUDIO:
      return ensure(first && classify(first.mediaType) === type, "the first attachment is not of the message's type");
    case MessageType.FILE:
      return ensure(first, "a file message needs an attachment");
    case MessageType.TOOL_CALL:
    case MessageType.TOOL_RESULT:
      return;
    case MessageType.CALL:
      ensure(!text && !first && !isPost, "a call has no text or file, and is no post");
      return ensure(!call?.outcome && !call?.durationS, "a call may not state its outcome");
    case MessageType.SYSTEM:
      throw new Invalid("nobody may send a system message");
    default:
      throw new Invalid("the message is of a type that this version does not know");
  }
}

function validateAttachment({ cid, key, mediaType, name, alt }: MessageAttachment): void {
  ensure(CID.test(cid), "an attachment has no CID");
  ensure(key.length === KEY_BYTES, `an attachment's key has ${KEY_BYTES} bytes`);
  ensureSize(mediaType, MAX_LABEL_BYTES, "a media type");
  ensureSize(name, MAX_LABEL_BYTES, "a file's name");
  ensureSize(alt, MAX_ALT_BYTES, "an alt text");
}

function validateTool({ callId, name, json }: MessageTool): void {
  ensure(callId && name, "a tool needs its name and the id of its call");
  ensureSize(callId, MAX_LABEL_BYTES, "the id of a call");
  ensureSize(name, MAX_LABEL_BYTES, "a tool's name");
  ensureSize(json, MAX_TEXT_BYTES, "a tool's JSON");
  try {
    JSON.parse(json);
  } catch {
    throw new Invalid("a tool's arguments and result must be JSON");
  }
  // The text decides, since parsing drops a repeated property.
  let depth = 0;
  for (const [token] of json.matchAll(/"(?:[^"\\]|\\.)*"|[[\]{}]/g)) {
    if (token === "[" || token === "{") depth++;
    else if (token === "]" || token === "}") depth--;
    ensure(depth <= MAX_TOOL_DEPTH, `a tool's JSON has at most ${MAX_TOOL_DEPTH} levels`);
  }
}

function validatePoll({ options, closesMs, votes, shareWith }: Poll): void {
  ensure(options.length >= 2 && options.length <= MAX_POLL_OPTIONS, `a poll has 2 to ${MAX_POLL_OPTIONS} options`);
  ensure(!options.some(isBlank), "an option is empty");
  ensure(new Set(options).size === options.length, "two options are the same");
  for (const option of options) ensureSize(option, MAX_LABEL_BYTES, "an option");
  ensure(closesMs > 0n && closesMs <= MAX_TIME_MS, "a poll's end is no date");
  ensure(votes.length === 0, "a poll may not state its votes");
  if (!shareWith) return;
  ensure(isId(shareWith), "a circle's id has 64 hexadecimal digits");
  const isConsent = options.length === 2 && options.every((option, i) => option === CONSENT_OPTIONS[i]);
  ensure(isConsent, "a request to share has the options Allow and Refuse");
}

function validateMetadata(metadata: JsonValue): void {
  ensure(isShallow(metadata, MAX_METADATA_DEPTH), `metadata is JSON of at most ${MAX_METADATA_DEPTH} levels`);
  const size = toBinary(StructSchema, fromJson(StructSchema, metadata)).length;
  ensure(size <= MAX_METADATA_BYTES, `metadata has at most ${MAX_METADATA_BYTES} bytes`);
}

function isShallow(value: JsonValue, depth: number): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object" || value === null) return true;
  return depth > 0 && Object.values(value).every((one) => isShallow(one, depth - 1));
}

function ensureId(id: string): void {
  ensure(isId(id), "a message's id has 64 hexadecimal digits");
}

function ensureTime(timeMs: bigint, what: string): void {
  ensure(timeMs >= 0n && timeMs <= MAX_TIME_MS, `${what} is no date`);
}

function ensureSize(text: string, maxBytes: number, what: string): void {
  ensure(utf8(text).length <= maxBytes, `${what} has at most ${maxBytes} bytes`);
}

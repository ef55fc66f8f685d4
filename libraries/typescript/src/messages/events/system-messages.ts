// The messages that a device makes itself: of a change of a roster or a key, and of a gap. The views put them into words.
import { create, type JsonObject, toBinary } from "@bufbuild/protobuf";
import { CircleKind, CircleRole, type EntryBody, type Roster, RosterAction } from "../../gen/vivim/v1/circle_pb.js";
import {
  type MessageEvent,
  MessageEventSchema,
  MessageType,
  type ReceivedEvent,
  ReceivedEventSchema,
  type SocialMessage,
} from "../../gen/vivim/v1/message_pb.js";
import { concat, sha256, toHex, u8, utf8 } from "../../protocol/encoding.ts";
import type { Verified } from "../circles/entry.ts";
import { getConversation } from "../circles/roster.ts";
import { ofCircle } from "./conversation.ts";
import { nameReaders } from "./readers.ts";
import { MAX_TIME_MS } from "./rules.ts";

const KEY_CHANGE = "change-key";

/** Whether a message tells that its sender has a new signing key. */
export function isKeyChange({ type, metadata }: SocialMessage): boolean {
  return type === MessageType.SYSTEM && metadata?.action === KEY_CHANGE;
}

/** Whether a message invites a person to its circle. */
export function isInvitation({ type, metadata }: SocialMessage, person: string): boolean {
  const { action, persons } = metadata ?? {};
  return type === MessageType.SYSTEM && action === "invite" && Array.isArray(persons) && persons.includes(person);
}

/** Whether somebody has written a message, even if only its placeholder is here. */
export function isWritten({ type, metadata }: SocialMessage): boolean {
  return type !== MessageType.SYSTEM || metadata?.action === "gap";
}

/** Tells a verified change of a roster, or of its name. */
export function describeChange({ id, body, sequence, standing }: Verified): ReceivedEvent {
  const change = body.content.case === "change" ? body.content.value : undefined;
  const metadata = {
    action: nameAction(body),
    name: body.content.case === "packet" ? body.name : "",
    persons: change?.persons ?? [],
    role: CircleRole[change?.role ?? CircleRole.UNSPECIFIED]?.toLowerCase() ?? "",
  };
  const event = build(body.sender, sequence, { metadata, content: { ai: standing.isAgent ? "agent" : "" } });
  return { ...toRecord(id, event, ofCircle(body.circle), sequence), isByFormerKey: standing.isFormer };
}

/** Builds the placeholder of an entry that the device cannot read. It expires with the entry. */
export function describeGap({ id, body, sequence, roster }: Verified, self: string): ReceivedEvent {
  const isPost = roster.terms?.kind === CircleKind.FRIENDS;
  const event = build(body.sender, sequence, { metadata: { action: "gap" }, isPost });
  event.expiresMs = body.expiresMs < MAX_TIME_MS ? body.expiresMs : MAX_TIME_MS;
  return { ...toRecord(id, event, getConversation(roster, self), sequence), ...nameReaders(event, roster, self) };
}

/** Tells in one conversation that a person has changed to a signing key. */
export function describeKeyChange(conversation: string, person: string, key: string, sequence: bigint): ReceivedEvent {
  const event = build(person, sequence, { metadata: { action: KEY_CHANGE } });
  return toRecord(utf8(`${conversation} ${person} ${key}`), event, conversation, sequence);
}

/** Tells that a circle's home no longer has the user in a roster that this device has verified. */
export function describeLostMembership({ circle, hash }: Roster, self: string, sequence: bigint): ReceivedEvent {
  const action = "lose-membership";
  const event = build(self, sequence, { metadata: { action } });
  return toRecord(concat(utf8(action), hash), event, ofCircle(circle), sequence);
}

function nameAction({ content, succession }: EntryBody): string {
  if (content.case === "change") return RosterAction[content.value.action].toLowerCase().replace("_", "-");
  if (content.case !== "create") return "rename";
  return succession ? "move" : "create";
}

function build(
  sender: string,
  sequence: bigint,
  fields: { metadata: JsonObject; content?: { ai: string }; isPost?: boolean },
): MessageEvent {
  const action = { case: "message", value: { type: MessageType.SYSTEM, ...fields } } as const;
  return create(MessageEventSchema, { sender, timestampMs: sequence / 1_000n, action });
}

/** The id derives from what the message tells of. No event begins with a zero byte, so none can take it. */
function toRecord(subject: Uint8Array, event: MessageEvent, conversation: string, sequence: bigint): ReceivedEvent {
  const id = toHex(sha256(u8(0), subject));
  return create(ReceivedEventSchema, { id, event: toBinary(MessageEventSchema, event), conversation, sequence });
}

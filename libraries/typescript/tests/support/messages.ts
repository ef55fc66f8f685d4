// Makes people, rosters and events for the tests of delivery.
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { type CircleKind, type CircleRole, type Roster, RosterSchema } from "../../src/gen/vivim/v1/circle_pb.js";
import {
  MessageEventSchema,
  MessageType,
  type ReceivedEvent,
  ReceivedEventSchema,
} from "../../src/gen/vivim/v1/message_pb.js";
import { randomBytes } from "../../src/messages/bytes.ts";
import { didVivim } from "../../src/protocol/did.ts";
import { sha256, toHex } from "../../src/protocol/encoding.ts";

type EventFields = MessageInitShape<typeof MessageEventSchema>;

/** A new DID. */
export const createPerson = (): string => didVivim(randomBytes(32));

/** A new id of a circle or a message. */
export const createId = (): string => toHex(randomBytes(32));

/** The roster of a new circle, whose first member has created it. */
export function createRoster(kind: CircleKind, ...roles: [person: string, role: CircleRole][]): Roster {
  const members = roles.map(([person, role]) => ({ person, role }));
  return create(RosterSchema, { circle: createId(), terms: { kind }, creator: members[0]?.person, members });
}

/** An event's action that is a text message. */
export function say(text: string): EventFields["action"] {
  return { case: "message", value: { type: MessageType.TEXT, content: { text } } };
}

/** Encodes an event as a device stores it. */
export function createRecord(fields: EventFields, place: Partial<ReceivedEvent>): ReceivedEvent {
  const sent = create(MessageEventSchema, fields);
  sent.salt = randomBytes(16);
  const event = toBinary(MessageEventSchema, sent);
  return { ...create(ReceivedEventSchema, { id: toHex(sha256(event)), event }), ...place };
}

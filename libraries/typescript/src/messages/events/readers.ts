// Records for whom one of the user's events was meant, so that only they can get it again.
import { CircleKind, CircleRole, type Roster } from "../../gen/vivim/v1/circle_pb.js";
import type { MessageEvent, ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import { identifierOf, isDid } from "../../protocol/did.ts";
import { concat, equal } from "../../protocol/encoding.ts";
import { ofFriends } from "./conversation.ts";

/** The fields of a record that say for whom it was meant. */
export type Readers = Pick<ReceivedEvent, "recipients" | "readers">;

const ID_BYTES = 16;

/** The archive holds the list with each post, so a longer one is not kept. */
const MAX_LISTED = 1_000;

const identify = (person: string) => identifierOf(person).slice(0, ID_BYTES);

/** Names the members as a message's recipients, and for an own event all others in the roster too. */
export function nameReaders({ sender, action }: MessageEvent, { members, terms }: Roster, self: string): Readers {
  const others = members.filter(({ person }) => person !== sender);
  const joined = others.filter(({ role }) => role >= CircleRole.MEMBER);
  const recipients = action.case === "message" ? joined.map(({ person }) => person) : [];
  if (sender !== self || terms?.kind === CircleKind.FRIENDS) return { recipients };
  const rest = others.map(({ person }) => person).filter((person) => !recipients.includes(person));
  return { recipients, readers: encodeReaders(rest) };
}

/** Encodes the persons who may read an event beside its recipients. Returns undefined for too many. */
export function encodeReaders(persons: string[]): Uint8Array | undefined {
  return persons.length <= MAX_LISTED ? concat(...persons.map(identify)) : undefined;
}

/** Whether an event was meant for a person, as far as its record says. */
export function isMeantFor({ conversation, recipients, readers }: ReceivedEvent, person: string): boolean {
  if (conversation === person || recipients.includes(person)) return true;
  if (!readers) return false;
  const id = identify(person);
  for (let offset = 0; offset < readers.length; offset += ID_BYTES) {
    if (equal(readers.subarray(offset, offset + ID_BYTES), id)) return true;
  }
  return false;
}

/** Whether a post is for friends, and a conversation is between its author and one of them. */
export function mayAnswerIn(post: ReceivedEvent, conversation: string, self: string): boolean {
  if (post.conversation !== ofFriends(self)) return post.conversation === ofFriends(conversation);
  return isDid(conversation) && (!post.readers || isMeantFor(post, conversation));
}

/** The number of persons for whom an event was meant, as far as its record says. */
export function countReaders({ recipients, readers }: Readers): number {
  return recipients.length + Math.floor((readers?.length ?? 0) / ID_BYTES);
}

// A conversation is the other person's DID, "circle:" and a circle's id, or "friends:" and an author's DID.
import { isDid } from "../../protocol/did.ts";

const CIRCLE = "circle:";
const FRIENDS = "friends:";

/** Whether a text is the id of a circle or of a message. */
export const isId = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

/** The messages and posts of a circle. */
export const ofCircle = (id: string): string => CIRCLE + id;

/** A person's posts to their friends. */
export const ofFriends = (author: string): string => FRIENDS + author;

/** Whether a conversation is one person's posts to friends. */
export const isOfFriends = (conversation: string): boolean => conversation.startsWith(FRIENDS);

/**
 * Where a person's reply or reaction to a message goes. For a friend's post, that is to its author alone, since the
 * author's other friends may be strangers to the person.
 */
export function forAnswer({ conversation, sender }: { conversation: string; sender: string }, person: string): string {
  return isOfFriends(conversation) && sender !== person ? sender : conversation;
}

/** Returns the id of a conversation's circle, or undefined if it is of another kind. */
export function findCircle(conversation: string): string | undefined {
  return conversation.startsWith(CIRCLE) ? conversation.slice(CIRCLE.length) : undefined;
}

/** Whether a text names a conversation. */
export function isConversation(text: string): boolean {
  const circle = findCircle(text);
  return circle === undefined ? isDid(isOfFriends(text) ? text.slice(FRIENDS.length) : text) : isId(circle);
}

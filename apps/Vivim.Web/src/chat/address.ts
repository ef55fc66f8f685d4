// A chat's address is /chat/ and a conversation, "assistant" for a new thread, or "assistant:" and a thread's id.

/** The target of a new thread with the assistant. */
export const ASSISTANT = "assistant";

/** The address of a conversation, or of an assistant's target. */
export const getChatHref = (target: string): string => `/chat/${target}`;

/** The address that opens a message's conversation at that message. */
export function getMessageHref({ conversation, sequence }: { conversation: string; sequence: bigint }): string {
  return `${getChatHref(conversation)}?at=${sequence}`;
}

/** Returns the sequence that the query of such an address names. */
export function findPlace(search: string): bigint | undefined {
  const place = new URLSearchParams(search).get("at") ?? "";
  return /^\d{1,18}$/.test(place) ? BigInt(place) : undefined;
}

/** The target of one of the assistant's threads. */
export const ofThread = (id: string): string => `${ASSISTANT}:${id}`;

/** Returns the thread that a target names. */
export function findThread(target: string): string | undefined {
  return /^assistant:([0-9a-f]{32})$/.exec(target)?.[1];
}

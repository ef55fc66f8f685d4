// Quotes a conversation to a circle, and only with each author's consent: docs/spec/messages.md#polls-and-sharing.
import type { MessageInitShape } from "@bufbuild/protobuf";
import { getShownName } from "@vivim/client/internal/messages/circles/roster.ts";
import { ofCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import { CONSENT_OPTIONS, MAX_SHARED } from "@vivim/client/internal/messages/events/rules.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { listCompleteMessages } from "@vivim/client/internal/messages/history.ts";
import { sendMessage } from "@vivim/client/internal/messages/operations.ts";
import { utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import type { Roster } from "@vivim/client/protos/circle_pb.js";
import { MessageType, type SharedMessageSchema } from "@vivim/client/protos/message_pb.js";
import { requireSession } from "../device/device.ts";
import { getMessageDevice } from "../messages/device.ts";
import { clock } from "../node/clock.ts";

/** A message as it is shared. */
export type Quote = MessageInitShape<typeof SharedMessageSchema> & { text: string };

/** The option that consents. */
export const ALLOW = 0;

const MAX_BYTES = 128 * 1024;
const CONSENT_MS = 7 * 86_400_000;

/** Room for a quote's author, time and AI. */
const QUOTE_OVERHEAD_BYTES = 100;

/** Takes the last items whose sizes fit a limit. */
export function takeLast<T>(items: T[], maxCount: number, maxBytes: number, measure: (item: T) => number): T[] {
  let bytes = 0;
  return items
    .slice(-maxCount)
    .reverse()
    .filter((item) => (bytes += measure(item)) <= maxBytes)
    .reverse();
}

/** Sends the last quotes that fit into one message. */
export async function shareQuotes(quotes: Quote[], circle: string): Promise<void> {
  const shared = takeLast(quotes, MAX_SHARED, MAX_BYTES, ({ text }) => utf8(text).length + QUOTE_OVERHEAD_BYTES);
  if (shared.length === 0) throw new Error("There is no text to share.");
  await sendMessage(getMessageDevice(), ofCircle(circle), { content: { text: "A shared conversation" }, shared });
}

/** Shares a conversation in which only the user has written. Otherwise it asks the others, and returns false. */
export async function shareOrAsk(conversation: string, roster: Roster): Promise<boolean> {
  const { circle } = roster;
  const messages = (await listCompleteMessages(getMessageDevice(), conversation, MAX_SHARED)).filter(isQuotable);
  if (messages.every(({ sender }) => sender === requireSession().did)) {
    await shareQuotes(messages.map(quote), circle);
    return true;
  }
  const poll = {
    options: CONSENT_OPTIONS,
    closesMs: BigInt(clock.toNodeTime(Date.now()) + CONSENT_MS),
    shareWith: circle,
  };
  const text = `May I share your messages above with the circle “${getShownName(roster)}”?`;
  await sendMessage(getMessageDevice(), conversation, { content: { text }, poll });
  return false;
}

/** Shares what the user, and those who have consented, wrote before the user's request. */
export async function shareAllowed({ conversation, sender, sequence, poll }: Message): Promise<void> {
  if (!poll) return;
  const allowed = [sender, ...poll.votes.filter(({ option }) => option === ALLOW).map(({ person }) => person)];
  const earlier = await listCompleteMessages(getMessageDevice(), conversation, MAX_SHARED, sequence);
  await shareQuotes(
    earlier.filter((one) => isQuotable(one) && allowed.includes(one.sender)).map(quote),
    poll.shareWith,
  );
}

/** A message that expires must not outlive its time in a quote. */
function isQuotable({ type, content, expiresMs, poll, shared }: Message): boolean {
  return type !== MessageType.SYSTEM && content.text !== "" && expiresMs === 0n && !poll && shared.length === 0;
}

function quote({ sender, timestampMs, content }: Message): Quote {
  return { author: sender, timestampMs, text: content.text, ai: content.ai };
}

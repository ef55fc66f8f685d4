// Derives a message from its event and the later changes.
import { create } from "@bufbuild/protobuf";
import {
  DeliveryState,
  type MessageContent,
  MessageContentSchema,
  type MessageDelivery,
  MessageDeliverySchema,
  MessageReactionSchema,
  MessageType,
  type Poll,
  type PollVote,
  type SocialMessage,
} from "../../gen/vivim/v1/message_pb.js";
import { type EventRow, Stage } from "../database.ts";
import { isOfFriends } from "./conversation.ts";
import { countReaders, isMeantFor, mayAnswerIn } from "./readers.ts";
import { decodeEvent } from "./table.ts";

/** A message with its derived fields. */
export type Message = SocialMessage & { content: MessageContent };

/**
 * `changes` are the events that name this one, in any order, and `lineage` the conversations of its history, the newest
 * first. Returns undefined if the row is no message.
 */
export function viewMessage(
  { record, stage }: EventRow,
  changes: EventRow[],
  lineage: string[],
  self: string,
): Message | undefined {
  const { action, sender, timestampMs, expiresMs } = decodeEvent(record);
  if (action.case !== "message") return undefined;
  const { id, recipients, sequence, isByFormerKey } = record;
  const [conversation = record.conversation] = lineage;
  const message: Message = {
    ...action.value,
    ...{ id, sender, recipients, timestampMs, expiresMs, conversation, sequence, isByFormerKey },
    content: action.value.content ?? create(MessageContentSchema),
    isPending: stage === Stage.outbox,
  };
  if (message.isDeleted || message.type === MessageType.SYSTEM) return message;

  const reactions = new Map<string, string>();
  const ordered = changes.map((row) => row.record).sort((a, b) => Number(a.sequence - b.sequence));
  for (const change of ordered) {
    const event = decodeEvent(change);
    const isFriendsReaction = event.action.case === "react" && mayAnswerIn(record, change.conversation, self);
    if (!isFriendsReaction && !lineage.includes(change.conversation)) continue;
    if (event.action.case === "react") {
      reactions.set(event.sender, event.action.value.emoji);
    } else if (event.action.case === "vote" && event.action.value.vote && message.poll) {
      // A vote that expired before its poll would make room for a second one.
      if (event.expiresMs !== expiresMs) continue;
      countVote(message.poll, { ...event.action.value.vote, person: event.sender }, change.sequence);
    } else if (event.action.case === "report" && message.call) {
      message.call.outcome = Math.max(message.call.outcome, event.action.value.outcome);
      message.call.durationS = Math.max(message.call.durationS, event.action.value.durationS);
    } else if (event.action.case === "edit" && event.sender === sender && !message.poll && !message.call) {
      message.earlierTexts.push(message.content.text);
      message.content.text = event.action.value.text;
      message.isByFormerKey ||= change.isByFormerKey;
    }
  }
  message.reactions = [...reactions]
    .filter(([, emoji]) => emoji)
    .map(([person, emoji]) => create(MessageReactionSchema, { person, emoji }));
  return message;
}

/** How far one of the user's messages has come: docs/spec/delivery.md#states. Only a reader's receipt counts. */
export function viewDelivery({ record, stage }: EventRow, confirmers: string[], failure?: string): MessageDelivery {
  const readers = isOfFriends(record.conversation) ? 0 : countReaders(record);
  const deliveredTo = confirmers.filter((person) => isMeantFor(record, person));
  const delivery = create(MessageDeliverySchema, { readers, deliveredTo });
  if (readers > 0 && deliveredTo.length >= readers) return { ...delivery, state: DeliveryState.DELIVERED };
  if (failure !== undefined) return { ...delivery, state: DeliveryState.FAILED, failure };
  return { ...delivery, state: stage === Stage.outbox ? DeliveryState.WAITING : DeliveryState.SENT };
}

/** Adds a vote, unless it is late, names no option, or is not its person's first. */
function countVote(poll: Poll, vote: PollVote, sequence: bigint): void {
  if (vote.option >= poll.options.length || sequence / 1_000n >= poll.closesMs) return;
  if (!poll.votes.some(({ person }) => person === vote.person)) poll.votes.push(vote);
}

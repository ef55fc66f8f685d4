// Copies the messages of an exported history, as this browser shows them after all edits and deletions.
import { getShownName } from "@vivim/client/internal/messages/circles/roster.ts";
import { findCircle, isOfFriends } from "@vivim/client/internal/messages/events/conversation.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { listMessages } from "@vivim/client/internal/messages/history.ts";
import type { History } from "@vivim/client/internal/messages/transfer/format.ts";
import { MessageType } from "@vivim/client/protos/message_pb.js";
import { MailboxStatus } from "@vivim/client/protos/messaging_pb.js";
import { getMessageDevice } from "../messages/device.ts";
import type { CopyNames } from "./copy-names.ts";
import { type CopiedConversation, type CopiedFile, type CopiedMessage, formatTime } from "./copy.ts";
import type { FileCopier } from "./file-copier.ts";
import type { PersonNames } from "./person-names.ts";

/** Reads the history's messages, oldest first. */
export async function readMessages({ events }: History): Promise<Message[]> {
  const unread = new Set(events.map(({ id }) => id));
  const messages: Message[] = [];
  for (const conversation of new Set(events.map((record) => record.conversation))) {
    // A circle and its successors list the same messages.
    for (const message of await listMessages(getMessageDevice(), conversation, Infinity)) {
      if (unread.delete(message.id)) messages.push(message);
    }
  }
  return messages.sort((a, b) => Number(a.sequence - b.sequence));
}

/** Lists the CIDs of the files to fetch. A stranger must not be able to fill the export. */
export function listAttachments({ circles }: History, messages: Message[]): string[] {
  const unaccepted = new Set(
    circles.filter(({ status }) => status > MailboxStatus.ACTIVE).map((one) => one.conversation),
  );
  return messages.flatMap((one) => (unaccepted.has(one.conversation) ? [] : one.attachments.map(({ cid }) => cid)));
}

/** Copies each conversation, the one with the latest message first. */
export async function copyConversations(
  history: History,
  messages: Message[],
  { files, people, names }: { files: FileCopier; people: PersonNames; names: CopyNames },
): Promise<CopiedConversation[]> {
  await people.load(messages.flatMap(listPersons));
  const conversations: CopiedConversation[] = [];
  for (const [id, newestFirst] of Map.groupBy(messages.toReversed(), ({ conversation }) => conversation)) {
    const name = nameConversation(id, history, people);
    const copies: CopiedMessage[] = [];
    for (const message of newestFirst.toReversed()) copies.push(await copyMessage(message, files, people));
    conversations.push({ id, name, path: names.namePage(name), messages: copies });
  }
  return conversations;
}

function listPersons({ sender, conversation, reactions, poll, shared }: Message): string[] {
  const choosers = [...reactions, ...(poll?.votes ?? [])].map(({ person }) => person);
  return [sender, conversation, ...choosers, ...shared.map(({ author }) => author)];
}

function nameConversation(id: string, { circles }: History, people: PersonNames): string {
  if (isOfFriends(id)) return `Posts for friends by ${people.label(id.slice(id.indexOf(":") + 1))}`;
  const circle = findCircle(id);
  if (!circle) return people.label(id);
  return `Circle ${getShownName(circles.find((one) => one.id === circle)?.roster) || circle}`;
}

function getKind(message: Message): CopiedMessage["kind"] {
  if (message.isDeleted) return "deleted";
  if (message.type === MessageType.SYSTEM) return "system";
  if (message.call) return "call";
  return message.isPost ? "post" : "message";
}

async function copyMessage(message: Message, copier: FileCopier, people: PersonNames): Promise<CopiedMessage> {
  const { id, content, poll, earlierTexts } = message;
  const time = formatTime(message.timestampMs);
  const files: CopiedFile[] = [];
  for (const { cid, mediaType, name, alt, key } of message.attachments) {
    files.push(await copier.copy({ cid, mediaType, name, alt }, `messages/${time.slice(0, 10)}`, key));
  }
  const describeAll = (choosers: { person: string }[]) => choosers.map(({ person }) => people.describe(person));
  const options = poll?.options.map((text, number) => ({
    text,
    people: describeAll(poll.votes.filter(({ option }) => option === number)),
  }));
  const reactions = [...Map.groupBy(message.reactions, ({ emoji }) => emoji)];
  return {
    id,
    time,
    kind: getKind(message),
    sender: people.describe(message.sender),
    text: content.tool ? `${content.tool.name} ${content.tool.json}` : content.text,
    ai: content.ai,
    replyTo: message.replyTo || null,
    files,
    earlierTexts,
    poll: options ?? [],
    reactions: reactions.map(([text, same]) => ({ text, people: describeAll(same) })),
    quotes: message.shared.map(({ author, timestampMs, text }) => ({
      time: formatTime(timestampMs),
      sender: people.describe(author),
      text,
    })),
  };
}

// The texts and pictures from which the user makes a report.
import { downloadFile } from "@vivim/client/internal/messages/attachments.ts";
import { getAttachments, getText } from "@vivim/client/internal/messages/crypto/proof.ts";
import { disclose, type OpenedPicture } from "@vivim/client/internal/messages/disclosure.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { listMessages, listReplies, listVersions } from "@vivim/client/internal/messages/history.ts";
import type { MessageAttachment, MessageEvent } from "@vivim/client/protos/message_pb.js";
import type { ReportedMessage } from "@vivim/client/protos/moderation_pb.js";
import { getMessageDevice } from "../../messages/device.ts";
import { isPicture } from "../../pictures/formats.ts";

/** The text of an event, or one of its pictures. `isEarlier` marks a text that an edit has replaced. */
export type Part = { messageId: string; event: MessageEvent; picture?: MessageAttachment; isEarlier: boolean };

/** So many messages before the reported one are offered, and so many after it. */
const CONTEXT = 10;

/** Those after it are looked for among so many of the conversation's last. */
const SEARCH_DEPTH = 500;

/** The node takes no more in one report. */
const MAX_PICTURE_BYTES = 8 << 20;

const DOWNLOAD_TIMEOUT_MS = 60_000;

/** Lists the parts of a message and of those around it, or of a post and its replies, oldest first. */
export async function listParts(message: Message): Promise<Part[]> {
  const { id, conversation, sequence, isPost } = message;
  const before = isPost ? [] : await listMessages(getMessageDevice(), conversation, CONTEXT, sequence);
  const latest = isPost
    ? await listReplies(getMessageDevice(), [id])
    : await listMessages(getMessageDevice(), conversation, SEARCH_DEPTH);
  const after = latest.filter((one) => one.sequence > sequence).slice(0, CONTEXT);
  return (await Promise.all([...before, message, ...after].map(split))).flat();
}

/** Makes the messages of a report about a person from exactly these parts. */
export async function discloseParts(parts: Part[], person: string): Promise<ReportedMessage[]> {
  if (!parts.some(({ event }) => event.sender === person)) {
    throw new Error("Choose at least one message of the person whom you report.");
  }
  if (parts.reduce((sum, { picture }) => sum + (picture?.size ?? 0n), 0n) > MAX_PICTURE_BYTES) {
    throw new Error(`A report's pictures have at most ${MAX_PICTURE_BYTES >> 20} MiB together. Choose fewer.`);
  }
  const messages: ReportedMessage[] = [];
  for (const [event, own] of Map.groupBy(parts, (part) => part.event)) {
    const pictures = await Promise.all(own.flatMap(({ picture }) => picture ?? []).map(open));
    const withText = own.some(({ picture }) => !picture);
    messages.push(disclose(event, withText, pictures));
  }
  return messages;
}

async function split(message: Message): Promise<Part[]> {
  const versions = await listVersions(getMessageDevice(), message);
  return versions.flatMap((event) => {
    const part = { messageId: message.id, event, isEarlier: false };
    const pictures = getAttachments(event)
      .filter(isPicture)
      .map((picture) => ({ ...part, picture }));
    if (pictures.length > 0 && !getText(event)) return pictures;
    return [{ ...part, isEarlier: event !== versions.at(-1) }, ...pictures];
  });
}

async function open(attachment: MessageAttachment): Promise<OpenedPicture> {
  const file = await downloadFile(getMessageDevice(), attachment, AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS));
  return { attachment, data: new Uint8Array(await file.arrayBuffer()) };
}

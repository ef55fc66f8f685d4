import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { DeliveryState, GapState, type MessageDelivery, MessageType } from "@vivim/client/protos/message_pb.js";
import { concealBody } from "../../posts/content-warning.ts";
import { excerpt } from "../../text/plain.ts";

const NOUNS: Partial<Record<MessageType, string>> = {
  [MessageType.IMAGE]: "Picture",
  [MessageType.VIDEO]: "Video",
  [MessageType.AUDIO]: "Audio",
  [MessageType.FILE]: "File",
  [MessageType.TOOL_CALL]: "Tool call",
  [MessageType.TOOL_RESULT]: "Tool result",
  [MessageType.CALL]: "Call",
  [MessageType.SYSTEM]: "The members have changed",
};

const CHANGES: Record<string, string> = { rename: "The circle has a new name", move: "The circle has moved" };

/** A message in one short line. */
export function describeMessage({ type, content, isDeleted, gap, metadata }: Message): string {
  if (gap) return gap === GapState.LOST ? "A message is missing" : "A message cannot be read yet";
  if (isDeleted) return "Deleted message";
  const change = type === MessageType.SYSTEM && CHANGES[`${metadata?.action}`];
  return `${content.ai && "AI: "}${excerpt(concealBody(content.text)) || change || (NOUNS[type] ?? "")}`;
}

/** How far one of the user's messages has come. */
export function describeDelivery({ state, deliveredTo, readers, failure }: MessageDelivery): string {
  if (state === DeliveryState.FAILED) return `Failed: ${failure}`;
  if (state === DeliveryState.DELIVERED) return "Delivered";
  if (state !== DeliveryState.SENT) return "Waiting";
  return deliveredTo.length > 0 && readers > 0 ? `Delivered to ${deliveredTo.length} of ${readers}` : "Sent";
}

/** Why a placeholder stands there, and what happens next. `name` is its sender's. */
export function describeGap(
  { gap, isPost }: Pick<Message, "gap" | "isPost">,
  { name, isOwn, isRequest }: { name: string; isOwn: boolean; isRequest: boolean },
): string {
  const subject = isPost ? "This post" : "This message";
  if (isOwn)
    return `${subject} cannot be read here yet. It appears if the device that sent it adds it to your archive.`;
  if (gap === GapState.REQUESTED)
    return `${subject} cannot be read yet. ${name}'s device has been asked to send it again.`;
  if (gap === GapState.LOST) return `${subject} cannot be read. ${name}'s device was asked, and has not sent it again.`;
  if (isRequest) return `${subject} cannot be read yet. If you accept, ${name}'s device is asked to send it again.`;
  return `${subject} cannot be read in this browser. ${name}'s device has not been asked for it.`;
}

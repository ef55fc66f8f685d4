import { MessageType } from "../../gen/vivim/v1/message_pb.js";
import type { Message } from "../../messages/events/view.ts";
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

/** A message in one short line. */
export function describeMessage({ type, content, isDeleted }: Message): string {
  if (isDeleted) return "Deleted message";
  return `${content.ai && "AI: "}${excerpt(content.text) || (NOUNS[type] ?? "")}`;
}

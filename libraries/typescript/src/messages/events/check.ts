import { type MessageEvent, MessageEventSchema } from "../../gen/vivim/v1/message_pb.js";
import { ensure } from "../../protocol/encoding.ts";
import { parse } from "../bytes.ts";
import { verifyVote } from "../crypto/signatures.ts";
import { isChatDeletion, MAX_EVENT_BYTES, validateEvent } from "./rules.ts";

/** Decodes and checks the event of an entry, which `key` has signed for `sender`. Throws Invalid. */
export function checkEvent(
  chainId: string,
  bytes: Uint8Array,
  sender: string,
  key: string,
  isByAgent: boolean,
): MessageEvent {
  ensure(bytes.length <= MAX_EVENT_BYTES, "the message is too large");
  const event = parse(MessageEventSchema, bytes);
  ensure(event.sender === sender, "the message names another sender");
  ensure(!isChatDeletion(event), "only an archive deletes a chat");
  validateEvent(event, isByAgent);
  if (event.action.case === "vote") {
    const { target, vote } = event.action.value;
    ensure(
      vote?.key === key && verifyVote(chainId, target, sender, vote),
      "the vote is not signed by its sender's key",
    );
  }
  return event;
}

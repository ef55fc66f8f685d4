// Decides which of the messages that this device has decrypted get a receipt: docs/spec/delivery.md#receipts.
import { CircleKind, type Roster } from "../../gen/vivim/v1/circle_pb.js";
import type { MessageEvent, ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import type { Session } from "../circles/session.ts";
import { findCircle, isOfFriends } from "../events/conversation.ts";

/** Each pair of members needs a circle for its notices, so larger circles go without receipts. */
const MAX_MEMBERS = 32;

/** Whether a named circle's messages are confirmed. Anybody can join a public one. */
export function hasReceipts(roster: Roster | undefined): boolean {
  return roster !== undefined && roster.terms?.kind !== CircleKind.PUBLIC && roster.members.length <= MAX_MEMBERS;
}

/** Stages the receipt for a decrypted event, if it gets one. */
export async function oweReceipt(session: Session, record: ReceivedEvent, event: MessageEvent): Promise<void> {
  const { id, conversation } = record;
  const { action, sender, expiresMs } = event;
  if (action.case !== "message" || sender === session.self || isOfFriends(conversation)) return;
  if (expiresMs > 0n && expiresMs <= session.device.clock.now()) return;
  const circle = findCircle(conversation);
  if (circle && !hasReceipts((await session.getCircle(circle)).state.roster)) return;
  session.staging.add((transaction) => transaction.objectStore("owed").put({ id, conversation, sender }), id);
}

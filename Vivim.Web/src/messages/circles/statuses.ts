// Keeps whether each conversation is active, a request or hidden, as the user's operator says.
import { CircleKind } from "../../gen/vivim/v1/circle_pb.js";
import { type MailboxItem, MailboxStatus } from "../../gen/vivim/v1/messaging_pb.js";
import { readRecord } from "../database.ts";
import { ofCircle, ofFriends } from "../events/conversation.ts";
import { messaging } from "../service.ts";
import type { LocalCircle } from "./local-circle.ts";
import type { Session } from "./session.ts";

/** Takes the status of a mailbox's item. An operator that has lost the user's acceptance gets it again. */
export async function followStatus(session: Session, circle: LocalCircle, item: MailboxItem): Promise<void> {
  let { status } = item;
  if (circle.state.status === status) return;
  if (
    item.kind === CircleKind.DIRECT &&
    status === MailboxStatus.REQUEST &&
    (await isAnswerLost(session, item.other))
  ) {
    await messaging.answerContact({ person: item.other, isAccepted: true });
    status = MailboxStatus.ACTIVE;
  }
  circle.state.status = status;
  session.stage(circle);
  await setStatus(session, nameConversation(item), status);
}

/** Sets the status of all of a conversation's circles, also those of an operator that is gone. */
export async function setStatus(session: Session, conversation: string, status: MailboxStatus): Promise<void> {
  for (const circle of await session.listCircles()) {
    if (circle.state.conversation !== conversation) continue;
    circle.state.status = status;
    session.stage(circle);
  }
  await session.staging.commit();
}

function nameConversation({ kind, other, circle }: MailboxItem): string {
  if (kind === CircleKind.DIRECT) return other;
  return kind === CircleKind.FRIENDS ? ofFriends(other) : ofCircle(circle);
}

async function isAnswerLost(session: Session, person: string): Promise<boolean> {
  if (!(await readRecord(session.database, "hasSeenLoss"))) return false;
  const circles = await session.listCircles();
  return circles.some(({ state }) => state.conversation === person && state.status === MailboxStatus.ACTIVE);
}

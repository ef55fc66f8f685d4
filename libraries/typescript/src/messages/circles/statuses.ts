// Keeps whether each conversation is active, a request or hidden, as the user's operator says.
import { CircleKind } from "../../gen/vivim/v1/circle_pb.js";
import { type MailboxItem, MailboxStatus } from "../../gen/vivim/v1/messaging_pb.js";
import { readRecord } from "../database.ts";
import { ofCircle, ofFriends } from "../events/conversation.ts";
import { changeSet } from "../store.ts";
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
    await session.device.messaging.answerContact({ person: item.other, isAccepted: true });
    confirm(session, [item.other]);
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

/** Notes the accepted contacts, since an operator that lacks a log may lack those too. */
export async function markUnconfirmed(session: Session): Promise<void> {
  const accepted = await listAccepted(session);
  session.staging.add(changeSet("contactsToConfirm", (persons) => [...persons, ...accepted]));
}

/** Notes the contacts that the operator knows of, so that a later unfollow is not undone. */
export async function confirmListed(session: Session, items: MailboxItem[]): Promise<void> {
  const unconfirmed = await listUnconfirmed(session);
  const confirmed = items
    .filter(({ kind, status }) => kind === CircleKind.DIRECT && status !== MailboxStatus.REQUEST)
    .map(({ other }) => other)
    .filter((person) => unconfirmed.has(person));
  if (confirmed.length > 0) confirm(session, confirmed);
}

function confirm({ staging }: Session, confirmed: string[]): void {
  staging.add(changeSet("contactsToConfirm", (persons) => persons.filter((person) => !confirmed.includes(person))));
}

function nameConversation({ kind, other, circle }: MailboxItem): string {
  if (kind === CircleKind.DIRECT) return other;
  return kind === CircleKind.FRIENDS ? ofFriends(other) : ofCircle(circle);
}

async function isAnswerLost(session: Session, person: string): Promise<boolean> {
  return (await listUnconfirmed(session)).has(person) && (await listAccepted(session)).includes(person);
}

async function listUnconfirmed({ database }: Session): Promise<Set<string>> {
  return new Set(await readRecord(database, "contactsToConfirm"));
}

async function listAccepted(session: Session): Promise<string[]> {
  return (await session.listCircles())
    .filter(({ kind, state }) => kind === CircleKind.DIRECT && state.status === MailboxStatus.ACTIVE)
    .map(({ state }) => state.conversation);
}

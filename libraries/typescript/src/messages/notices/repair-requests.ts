// Asks the senders of the entries that this device cannot read: docs/spec/delivery.md#requests.
import { CircleRole } from "../../gen/vivim/v1/circle_pb.js";
import { chunk } from "../bytes.ts";
import { roleOf } from "../circles/roster.ts";
import type { Session } from "../circles/session.ts";
import { type Gap, STORES } from "../database.ts";
import { findCircle } from "../events/conversation.ts";
import { listDueGaps, markRequested } from "../tables/gaps.ts";
import { MAX_REQUESTS_PER_PERSON } from "../tables/requests.ts";
import { MAX_ENTRIES } from "./limits.ts";
import { readNoticeState, saveNoticeState, sendNotice } from "./notice-writer.ts";

/** Asks for the gaps that are due. A stranger is not asked. */
export async function sendRequests(session: Session): Promise<void> {
  const due = await listDueGaps(session.database.transaction(STORES), Date.now());
  if (due.length === 0) return;
  const unaccepted = await session.listUnaccepted();
  const wanted: Gap[] = [];
  for (const gap of due) {
    const { conversation, sender } = gap.slot;
    if (!unaccepted.has(conversation) && (await shareConversation(session, conversation, sender))) wanted.push(gap);
  }
  for (const [person, gaps] of Map.groupBy(wanted, ({ slot }) => slot.sender)) {
    if (await session.shouldYield()) return;
    await session.tolerate("Missing messages cannot be asked for", () => ask(session, person, gaps));
  }
}

/** Whether both people are still members, if the conversation is a named circle's. */
export async function shareConversation(session: Session, conversation: string, other: string): Promise<boolean> {
  const id = findCircle(conversation);
  if (id === undefined) return true;
  const roster = (await session.getNewest(id)).readers;
  return roleOf(roster, other) >= CircleRole.MEMBER && roleOf(roster, session.self) >= CircleRole.MEMBER;
}

async function ask(session: Session, person: string, gaps: Gap[]): Promise<void> {
  const state = await readNoticeState(session, person);
  const allowed = MAX_REQUESTS_PER_PERSON - state.requests;
  if (allowed <= 0 || (await session.isBlocked(person))) return;
  for (const batch of chunk(gaps.slice(0, allowed), MAX_ENTRIES)) {
    const requests = batch.map(({ slot: { conversation, sequence } }) => ({ conversation, sequence }));
    await sendNotice(session, person, { notice: { requests } });
    state.requests += batch.length;
    const ids = batch.map(({ id }) => id);
    session.staging.add((transaction) => markRequested(transaction, ids, Date.now()));
    await saveNoticeState(session, person);
  }
}

// Follows a circle's log, and trusts no entry because a node has sent it: docs/spec/messages.md#reading.
import type { LoggedEntry } from "../../gen/vivim/v1/circle_pb.js";
import { chunk, EMPTY } from "../bytes.ts";
import { handBack } from "../healing/hand-back.ts";
import { beginJournal, noteLoss } from "../healing/log-rewinder.ts";
import { readBacklogEntry, readEntry, rereadEntry } from "./entry-reader.ts";
import { isNamed } from "./entry.ts";
import type { LocalCircle } from "./local-circle.ts";
import { type Page, readPage, verifyEntries } from "./pages.ts";
import { alignRoster } from "./roster-follower.ts";
import { isInRoster } from "./roster.ts";
import type { Session } from "./session.ts";

/** How often to look for restored entries, which may have to come back from another operator. */
const MAX_POLLS = 20;
const POLL_PAUSE_MS = 100;

/** The entries of one transaction, for whose end the views have to wait. */
const BATCH_ENTRIES = 100;

/** Reads up to the head, and heals a log that has gone back. Returns false if the node has no such circle for the user. */
export async function readLog(session: Session, circle: LocalCircle): Promise<boolean> {
  const { state } = circle;
  await beginJournal(session, circle);
  let end = await readToHead(session, circle);
  if ((!end || end.hasGoneBack) && state.cursor > 0n) {
    await noteLoss(session, circle);
    end &&= await readToHead(session, circle);
  }
  if (state.isRewound) end = await heal(session, circle, end);
  if (!state.isRewound && !end?.hasGoneBack) await align(session, circle, end);
  return end !== undefined;
}

/** Opens each message between the person's invitation and their joining, or notes a gap. */
export async function readBacklog(session: Session, circle: LocalCircle): Promise<void> {
  const { backlog = [] } = circle.state;
  for (let range = backlog[0]; range; range = backlog[0]) {
    const page = await readPage(session, circle, range.after, true);
    for (const entry of await verifyEntries(session, circle, page?.entries ?? [])) {
      if (entry.position > range.after && entry.position < range.before) await readBacklogEntry(session, circle, entry);
    }
    if (page?.hasGoneBack && range.after > 0n) range.after = 0n;
    else if (page?.hasMore && page.next > range.after && page.next < range.before) range.after = page.next;
    else backlog.shift();
    await session.save(circle);
  }
}

/** Opens an archive's earlier entries again, after this device has learned a key, or to note their events. */
export async function rereadArchive(session: Session, circle: LocalCircle): Promise<void> {
  circle.state.hasLockedEntries = false;
  for (let after = 0n; ;) {
    const page = await readPage(session, circle, after);
    if (!page || page.next <= after) break;
    after = page.next;
    for (const entry of await verifyEntries(session, circle, page.entries)) await rereadEntry(session, circle, entry);
    await session.staging.commit();
  }
  circle.state.hasCarriers = true;
  await session.save(circle);
}

/** Applies the entries that follow the cursor. The caller saves the circle. */
export async function applyEntries(session: Session, circle: LocalCircle, entries: LoggedEntry[]): Promise<void> {
  const { state } = circle;
  for (const entry of await verifyEntries(session, circle, entries)) {
    if (entry.position <= state.cursor) {
      session.refuse("it is out of order");
      continue;
    }
    await readEntry(session, circle, entry);
    state.cursor = entry.position;
    if (entry.body.expiresMs === 0n) state.anchor = entry.position;
  }
}

/** Applies a page at a time, and returns the last one. */
async function readToHead(session: Session, circle: LocalCircle): Promise<Page> {
  const { state } = circle;
  for (;;) {
    const before = state.cursor;
    const page = await readPage(session, circle, before);
    if (!page) return undefined;
    for (const [i, batch] of chunk(page.entries, BATCH_ENTRIES).entries()) {
      if (i > 0) await session.save(circle);
      await applyEntries(session, circle, batch);
    }
    if (page.next > state.cursor) state.cursor = page.next;
    if (state.cursor > before) await session.save(circle);
    if (!page.hasMore || state.cursor === before) return page;
  }
}

/** Hands back what the log lacks, and ends the rewind once the node's copy has caught up with the home. */
async function heal(session: Session, circle: LocalCircle, last: Page): Promise<Page> {
  const { state } = circle;
  const polls = circle.handedBack ? 0 : MAX_POLLS;
  circle.handedBack ??= await handBack(session, circle);
  if (!circle.handedBack) return last;
  const { head, refused } = circle.handedBack;
  let end = last;
  // Somebody who is not in the home's roster never reads up to its head.
  const isLevel = () =>
    state.cursor >= head || (!end?.rosterHash.length && (refused > 0 || !isInRoster(state.roster, session.self)));
  for (let poll = 0; poll < polls && state.cursor < head; poll++) {
    end = await readToHead(session, circle);
    if (isLevel()) break;
    await new Promise((resolve) => setTimeout(resolve, POLL_PAUSE_MS));
  }
  // Without a stamped entry the home does not say whether it has the circle, and it may be about to push it.
  const isAwaited = !end && head === 0n && isNamed(circle.kind) && circle.home !== session.home;
  if (isAwaited || !isLevel()) return end;
  state.isRewound = false;
  await session.save(circle);
  return end;
}

/** Takes the roster and the epoch in which the log ends, since the home takes entries only on those. */
async function align(session: Session, circle: LocalCircle, end: Page): Promise<void> {
  const isChanged = await alignRoster(session, circle, end?.rosterHash ?? EMPTY);
  const hasMissedCommit = end && end.epoch !== circle.state.epoch;
  if (hasMissedCommit) {
    circle.loseGroup();
    circle.state.epoch = end.epoch;
  }
  if (isChanged || hasMissedCommit) await session.save(circle);
}

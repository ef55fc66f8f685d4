// Brings this device level with its person's mailbox. A circle that fails does not hold up the others.
import { CircleKind, CircleRole } from "../../gen/vivim/v1/circle_pb.js";
import { type MailboxItem, MailboxStatus } from "../../gen/vivim/v1/messaging_pb.js";
import { Refusal } from "../../node/errors.ts";
import { isDid } from "../../protocol/did.ts";
import { equal } from "../../protocol/encoding.ts";
import { readRecord } from "../database.ts";
import type { MessageDevice } from "../device.ts";
import { isId, ofFriends } from "../events/conversation.ts";
import { listOutbox } from "../events/table.ts";
import { isTolerable, reasonOf } from "../failures.ts";
import { isHomeDue } from "../healing/absent-homes.ts";
import { findOldest } from "../healing/journal.ts";
import { linkAll } from "../healing/successors.ts";
import { getEndpointsKey, parseEndpoints } from "../keys/records.ts";
import { sendReceipts } from "../notices/receipt-writer.ts";
import { sendRequests } from "../notices/repair-requests.ts";
import { answerRequests } from "../notices/resender.ts";
import { pruneJournal } from "../tables/journal.ts";
import { unlockArchive, updateArchive } from "./archive.ts";
import { ROSTER_UNPROVEN } from "./entry-reader.ts";
import { isChat, isNamed } from "./entry.ts";
import { keepGroupsUp } from "./group-upkeep.ts";
import { announceKeyChanges } from "./key-changes.ts";
import type { LocalCircle } from "./local-circle.ts";
import { readBacklog, readLog } from "./log-reader.ts";
import { openCircle, settle } from "./log-writer.ts";
import { lookAhead } from "./look-ahead.ts";
import { retry } from "./outbox.ts";
import { tryMerge } from "./roster-writer.ts";
import { isInRoster, roleOf } from "./roster.ts";
import type { Session } from "./session.ts";
import { confirmListed, followStatus } from "./statuses.ts";
import { withdrawDeleted } from "./withdrawer.ts";

/**
 * What a device may do so that other operators find its person's mailbox here: nothing, name this operator on the
 * chain if the person has named none, or name it in place of another.
 */
export type Claim = "none" | "if-missing" | "move";

/** The type of the endpoint that names a mailbox's operator. */
export const ENDPOINT_TYPE = "vivim-mailbox";

/** A node of 0.2.0 leaves out the notices, and what healing needs, unless it is asked for them. */
const WHOLE_MAILBOX = { withNotices: true, withHealing: true };

const DAY_MS = 86_400_000;

/** Bounds the listing of a node that never ends it. */
const MAX_PAGES = 200;

/** Checks this device's key, and makes it reachable. */
export async function connect(session: Session, claim: Claim): Promise<void> {
  const [{ home, hasPeers, options, hasHealing, hasWithdrawals, keepHeadersMs }, certified] = await Promise.all([
    session.device.messaging.getMailbox(WHOLE_MAILBOX),
    session.device.prover.proveCertified(getEndpointsKey(session.self)),
    session.chain.loadSelf(session.self, session.key),
  ]);
  if (!hasHealing) {
    throw new Refusal("METHOD_UNKNOWN", "This node runs VIVIM 0.1. Its operator must upgrade it to 0.2.0 or later.");
  }
  session.home = home;
  session.hasWithdrawals = hasWithdrawals;
  session.keepHeadersMs = Number(keepHeadersMs);
  const { keys, signingKey } = session.chain.get(session.self);
  if (!keys.has(session.key)) throw new Refusal("SIGNER_NOT_AUTHORIZED", "This device's key may not use messages.");
  const findHome = () => endpoints.find(({ type }) => type === ENDPOINT_TYPE)?.uri;
  let endpoints = parseEndpoints(certified.value);
  // The user's move to this operator may be in the last block.
  if ((findHome() ?? home) !== home)
    endpoints = parseEndpoints((await session.device.prover.prove(getEndpointsKey(session.self))).value);
  const named = findHome();
  if (named !== undefined && named !== home && claim !== "move") {
    throw new Refusal("MAILBOX_ELSEWHERE", "Your mailbox is at another operator.");
  }
  if (claim === "move" && named !== home && signingKey !== session.key) {
    throw new Refusal("MAILBOX_ELSEWHERE", "Only the device with your signing key can move your mailbox.");
  }
  session.isAtHome = named === undefined ? !hasPeers : named === home;
  if (options) session.staging.add((transaction) => transaction.objectStore("records").put(options, "options"));
  session.hasChanged ||= session.installation.state.publishedAt !== home;
  await session.installation.showUse(home);

  if (named === home || !(claim === "move" || (claim === "if-missing" && hasPeers && !session.device.hasClaimed)))
    return;
  session.device.hasClaimed = true;
  if (signingKey === session.key) {
    const value = {
      endpoints: [...endpoints.filter(({ type }) => type !== ENDPOINT_TYPE), { type: ENDPOINT_TYPE, uri: home }],
    };
    await session.device.host.claimMailbox({ case: "setEndpoints", value }, claim === "move");
  } else {
    session.warnings.push("People at other operators cannot reach you until a device with your signing key connects.");
  }
}

/** Reads all logs, sends what waits, updates the archive, and exchanges notices. */
export async function synchronize(session: Session): Promise<void> {
  // Blocks come back first, so that the mailbox hides what it should.
  await session.tolerate("Your blocks are not in sync", () => session.listBlocked());
  let incomplete = await readAll(session);
  if (await mergeAll(session)) incomplete = await readAll(session);
  await session.staging.commit();
  await session.tolerate("A change of key cannot be shown", () => announceKeyChanges(session));
  session.showChanges();
  for (const conversation of new Set((await listOutbox(session.database)).map((record) => record.conversation))) {
    await session.tolerate("A message still waits", () => retry(session, conversation));
  }
  await keepGroupsUp(session);
  // A receipt follows the archive, so that the loss of this device rarely undoes it.
  await updateStored(session);
  if (session.isAgent) return;
  await session.staging.commit();
  await sendReceipts(session);
  await sendRequests(session);
  await answerRequests(session, incomplete);
}

/** Updates the archive, and withdraws what is deleted. */
export async function updateStored(session: Session): Promise<void> {
  await session.tolerate("Your archive is not up to date", () => updateArchive(session));
  await withdrawDeleted(session);
}

/** Follows the circles that have moved, and signs what their rosters lack. Returns whether a roster has changed. */
async function mergeAll(session: Session): Promise<boolean> {
  await linkAll(session);
  let isChanged = false;
  for (const circle of (await session.listCircles()).filter(isHomeDue)) {
    if (await tryMerge(session, circle)) isChanged = true;
  }
  return isChanged;
}

/** Looks for the circles that the node no longer lists, as after a restore or a move. Returns whether one is back. */
async function healUnlisted(session: Session, items: MailboxItem[]): Promise<boolean> {
  const listed = new Set(items.map(({ circle }) => circle));
  const unlisted = (await session.listCircles()).filter(
    (circle) => !listed.has(circle.id) && (circle.state.cursor > 0n || (circle.state.isRewound && isHomeDue(circle))),
  );
  for (const circle of unlisted)
    await session.tolerate("A conversation cannot be restored", () => restore(session, circle));
  return unlisted.some(({ state }) => state.cursor > 0n);
}

async function restore(session: Session, circle: LocalCircle): Promise<void> {
  if (await readLog(session, circle)) return;
  const { isShutOut, isLeaving, successor, roster } = circle.state;
  if (!isShutOut || isLeaving || successor) return;
  // Without its signed creation, the creator makes it again under its id, and the merge brings the members back.
  if (roster?.creator === session.self && roster.terms?.home === session.home) await openCircle(session, roster.terms);
}

function needsHealing(
  { self }: Session,
  circle: LocalCircle,
  { head, rosterHash }: { head: bigint; rosterHash?: Uint8Array },
): boolean {
  const { cursor, journalSince, isRewound, isShutOut, roster } = circle.state;
  if (head < cursor || journalSince === undefined) return true;
  if (isRewound) return isHomeDue(circle);
  if (!rosterHash) return false;
  // A replica can follow its home to another roster without a new entry.
  return !isShutOut && isInRoster(roster, self) ? !equal(rosterHash, circle.roster.hash) : rosterHash.length > 0;
}

/** Returns the conversations of which it could not read everything. */
async function readAll(session: Session): Promise<Set<string>> {
  let items = await listMailbox(session.device);
  if (await healUnlisted(session, items)) items = await listMailbox(session.device);
  await session.tolerate("The senders' keys cannot be read", () => loadSenders(session, items));
  const incomplete = new Set<string>();
  const long = await showNewest(session, items);
  // A short log need not wait for a long one.
  items.sort((a, b) => Number(long.has(a)) - Number(long.has(b)));

  async function readEach(isDue: (kind: CircleKind) => boolean): Promise<boolean> {
    let isComplete = true;
    for (const item of items.filter(({ kind }) => isDue(kind))) {
      if (!(await session.tolerate("A conversation cannot be read", () => readItem(session, item)))) isComplete = false;
      if (long.size > 0) session.showChanges();
      const { state } = await session.getCircle(item.circle);
      if (state.cursor >= item.head) continue;
      if (state.roster) incomplete.add(state.conversation);
      else if (item.kind === CircleKind.DIRECT) incomplete.add(item.other);
      else if (item.kind === CircleKind.FRIENDS) incomplete.add(ofFriends(item.other));
    }
    return isComplete;
  }

  // The archive first, so that few gaps open. Notices last, since they name what the others hold.
  const hasArchives = await readEach((kind) => kind === CircleKind.ARCHIVE);
  const hasOthers = await readEach((kind) => kind !== CircleKind.ARCHIVE && kind !== CircleKind.NOTICES);
  if (session.installation.state.hasNewKeys) await unlockArchive(session);
  await readEach((kind) => kind === CircleKind.NOTICES);
  await endCatchingUp(session);
  await confirmListed(session, items);
  session.staging.add((transaction) =>
    pruneJournal(transaction, findOldest(session.device.clock), session.device.clock.now()),
  );
  if (hasArchives && hasOthers) {
    session.installation.prune();
    await noteSynchronization(session);
  }
  return incomplete;
}

/** Reads the keys of all who have written directly at once, and not one person for each log. */
async function loadSenders(session: Session, items: MailboxItem[]): Promise<void> {
  const senders: string[] = [];
  for (const { circle, kind, status, head, other } of items) {
    if (kind !== CircleKind.DIRECT || status === MailboxStatus.HIDDEN || !isDid(other)) continue;
    if (head > (await session.getCircle(circle)).state.cursor) senders.push(other);
  }
  if (senders.length > 1) await session.chain.loadMissing(senders);
}

/** Looks ahead in the archives and the chats that have grown, the latest first. Returns those that are long. */
async function showNewest(session: Session, items: MailboxItem[]): Promise<Set<MailboxItem>> {
  const latest = items.toSorted((a, b) => Number(b.head - a.head));
  const archives = latest.filter(({ kind }) => kind === CircleKind.ARCHIVE);
  const long = new Set<MailboxItem>();
  for (const item of [...archives, ...latest.filter(({ kind }) => isChat(kind))]) {
    const circle = await session.getCircle(item.circle);
    const { cursor, retryAtMs } = circle.state;
    if (item.head <= cursor || item.status === MailboxStatus.HIDDEN || Date.now() < retryAtMs) continue;
    // A new device's grant comes after the segments, and the chats are read after the archive.
    const mustWait = item.kind === CircleKind.ARCHIVE ? cursor === 0n : archives.some((one) => long.has(one));
    try {
      await followStatus(session, circle, item);
      if (await lookAhead(session, circle, mustWait)) long.add(item);
    } catch (error) {
      // Reading the log meets the same failure, and reports it.
      if (!isTolerable(error)) throw error;
    }
  }
  return long;
}

/** Drops the preview, also one that an interrupted operation has left. */
async function endCatchingUp(session: Session): Promise<void> {
  session.pages.clear();
  if (!(await readRecord(session.database, "preview"))) return;
  session.staging.add((transaction) => transaction.objectStore("records").delete("preview"));
  session.hasChanged = true;
}

/** After a very long absence, not even a placeholder can tell of a message. */
async function noteSynchronization(session: Session): Promise<void> {
  const { keepHeadersMs, staging } = session;
  const syncedMs = (await readRecord(session.database, "syncedMs")) ?? 0;
  const awayMs = Date.now() - syncedMs;
  if (awayMs < DAY_MS) return;
  if (syncedMs > 0 && awayMs > keepHeadersMs) {
    // It is stored, because the chat may not be open now.
    const absence = { awayDays: Math.floor(awayMs / DAY_MS), keptDays: Math.floor(keepHeadersMs / DAY_MS) };
    staging.add((transaction) => transaction.objectStore("records").put(absence, "absence"));
    session.hasChanged = true;
  }
  staging.add((transaction) => transaction.objectStore("records").put(Date.now(), "syncedMs"));
}

async function listMailbox(device: MessageDevice): Promise<MailboxItem[]> {
  const items: MailboxItem[] = [];
  let pageToken = "";
  for (let pages = 0; pages === 0 || (pageToken && pages < MAX_PAGES); pages++) {
    const page = await device.messaging.getMailbox({ pageToken, ...WHOLE_MAILBOX });
    items.push(...page.items.filter(({ circle }) => isId(circle)));
    pageToken = page.nextPageToken;
  }
  return items;
}

async function readItem(session: Session, item: MailboxItem): Promise<void> {
  const { circle: id, status, head } = item;
  const circle = await session.getCircle(id);
  const { state } = circle;
  await followStatus(session, circle, item);
  // A home that has lost the user's joining shows a blocked person's invitation again.
  const hasJoined = isNamed(circle.kind) && roleOf(state.roster, session.self) >= CircleRole.MEMBER;
  if ((status === MailboxStatus.HIDDEN && !hasJoined) || Date.now() < state.retryAtMs) return;
  try {
    if (state.pending && !state.isLeaving && !state.successor) await settle(session, circle);
    else if (head > state.cursor || needsHealing(session, circle, item)) await readLog(session, circle);
  } catch (error) {
    if (reasonOf(error) === ROSTER_UNPROVEN) {
      // Another operator can plant such circles, and each attempt searches the chain.
      state.retryAtMs = Date.now() + DAY_MS;
      await session.save(circle);
    }
    if (reasonOf(error) !== "HOME_UNREACHABLE") throw error;
    // The log is read. A renewal needs no warning, nor the joining of somebody who cannot leave to end it.
    const isRenewal = state.pending?.nextGroup !== undefined && !state.pending.event;
    const isOutside = isNamed(circle.kind) && !isInRoster(state.roster, session.self);
    if (!state.isRewound) await readBacklog(session, circle);
    if (isRenewal || isOutside) return;
    throw error;
  }
  if (!state.isRewound) await readBacklog(session, circle);
}

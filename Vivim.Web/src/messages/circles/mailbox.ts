// Brings this device level with its person's mailbox. A circle that fails does not hold up the others.
import { device } from "../../device/device.ts";
import { CircleKind } from "../../gen/vivim/v1/circle_pb.js";
import { type MailboxItem, MailboxStatus } from "../../gen/vivim/v1/messaging_pb.js";
import { prove, proveCertified } from "../../node/facts.ts";
import { decodeBody } from "../../outbox/entry.ts";
import { enqueue, listEntries, type StoredEntry } from "../../outbox/outbox.ts";
import { readRecord } from "../database.ts";
import { isId, ofFriends } from "../events/conversation.ts";
import { listOutbox } from "../events/table.ts";
import { reasonOf, Refusal } from "../failures.ts";
import { announceKeyChanges } from "./key-changes.ts";
import { getEndpointsKey, parseEndpoints } from "../keys/records.ts";
import { sendReceipts } from "../notices/receipts.ts";
import { sendRequests } from "../notices/repair-requests.ts";
import { answerRequests } from "../notices/resender.ts";
import { messaging } from "../service.ts";
import { unlockArchive, updateArchive } from "./archive.ts";
import { keepGroupsUp } from "./group-upkeep.ts";
import { readBacklog, ROSTER_UNPROVEN } from "./log-reader.ts";
import { settle } from "./log-writer.ts";
import { retry } from "./outbox.ts";
import type { Session } from "./session.ts";

/**
 * What a device may do so that other operators find its person's mailbox here: nothing, name this operator on the
 * chain if the person has named none, or name it in place of another.
 */
export type Claim = "none" | "if-missing" | "move";

const ENDPOINT_TYPE = "vivim-mailbox";
const DAY_MS = 86_400_000;

/** Bounds the listing of a node that never ends it. */
const MAX_PAGES = 200;

let hasClaimed = false;

/** Checks this device's key, and makes it reachable. A claim goes through the app's outbox, so it waits for no block. */
export async function connect(session: Session, claim: Claim): Promise<void> {
  const [{ home, hasPeers, options, hasNotices, keepHeadersMs }, certified] = await Promise.all([
    messaging.getMailbox({ withNotices: true }),
    proveCertified(getEndpointsKey(session.self)),
    session.chain.loadSelf(session.self, session.key),
  ]);
  session.home = home;
  session.hasNotices = hasNotices;
  session.keepHeadersMs = Number(keepHeadersMs);
  const { keys, signingKey } = session.chain.get(session.self);
  if (!keys.has(session.key)) throw new Refusal("SIGNER_NOT_AUTHORIZED", "This browser's key may not use messages.");
  const findHome = () => endpoints.find(({ type }) => type === ENDPOINT_TYPE)?.uri;
  let endpoints = parseEndpoints(certified.value);
  // The user's move to this operator may be in the last block.
  if ((findHome() ?? home) !== home) endpoints = parseEndpoints((await prove(getEndpointsKey(session.self))).value);
  const named = findHome();
  if (named !== undefined && named !== home && claim !== "move") {
    throw new Refusal("MAILBOX_ELSEWHERE", "Your mailbox is at another operator.");
  }
  if (claim === "move" && named !== home && signingKey !== session.key) {
    throw new Refusal("MAILBOX_ELSEWHERE", "Only the device with your signing key can move your mailbox.");
  }
  if (options) session.staging.add((transaction) => transaction.objectStore("records").put(options, "options"));
  session.staging.add((transaction) => transaction.objectStore("records").put(hasNotices, "hasNotices"));
  session.hasChanged ||= session.installation.state.publishedAt !== home;
  await session.installation.showUse(home);

  if (named === home || !(claim === "move" || (claim === "if-missing" && hasPeers && !hasClaimed))) return;
  hasClaimed = true;
  if (signingKey === session.key) {
    const value = {
      endpoints: [...endpoints.filter(({ type }) => type !== ENDPOINT_TYPE), { type: ENDPOINT_TYPE, uri: home }],
    };
    // On a mined chain, a claim from before a reload stays under way for many blocks.
    const isClaim = ({ entry }: StoredEntry) =>
      entry.failure === undefined && decodeBody(entry).action.case === "setEndpoints";
    if (device.genesis.work && claim !== "move" && (await listEntries()).some(isClaim)) return;
    await enqueue("Name this operator as your mailbox", { case: "setEndpoints", value });
  } else {
    session.warnings.push("People at other operators cannot reach you until you open the chat with your signing key.");
  }
}

/** Reads all logs, sends what waits, updates the archive, and exchanges notices. */
export async function synchronize(session: Session): Promise<void> {
  const incomplete = await readAll(session);
  await session.staging.commit();
  await session.tolerate("A change of key cannot be shown", () => announceKeyChanges(session));
  session.showChanges();
  for (const conversation of new Set((await listOutbox(session.database)).map((record) => record.conversation))) {
    await session.tolerate("A message still waits", () => retry(session, conversation));
  }
  await keepGroupsUp(session);
  // A receipt follows the archive, so that the loss of this device rarely undoes it.
  await session.tolerate("Your archive is not up to date", () => updateArchive(session));
  if (!session.hasNotices || session.chain.get(session.self).keys.get(session.key)?.isAgent) return;
  await session.staging.commit();
  await sendReceipts(session);
  await sendRequests(session);
  await answerRequests(session, incomplete);
}

/** Returns the conversations of which it could not read everything. */
async function readAll(session: Session): Promise<Set<string>> {
  const items = await listMailbox();
  const incomplete = new Set<string>();

  async function readEach(isDue: (kind: CircleKind) => boolean): Promise<boolean> {
    let isComplete = true;
    for (const item of items.filter(({ kind }) => isDue(kind))) {
      if (!(await session.tolerate("A conversation cannot be read", () => readItem(session, item)))) isComplete = false;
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
  if (hasArchives && hasOthers) {
    session.installation.prune();
    await noteSynchronization(session);
  }
  return incomplete;
}

/** After a very long absence, not even a placeholder can tell of a message. */
async function noteSynchronization(session: Session): Promise<void> {
  const { keepHeadersMs, staging } = session;
  const syncedMs = (await readRecord(session.database, "syncedMs")) ?? 0;
  const awayMs = Date.now() - syncedMs;
  if (awayMs < DAY_MS) return;
  if (syncedMs > 0 && keepHeadersMs > 0 && awayMs > keepHeadersMs) {
    // It is stored, because the chat may not be open now.
    const absence = { awayDays: Math.floor(awayMs / DAY_MS), keptDays: Math.floor(keepHeadersMs / DAY_MS) };
    staging.add((transaction) => transaction.objectStore("records").put(absence, "absence"));
    session.hasChanged = true;
  }
  staging.add((transaction) => transaction.objectStore("records").put(Date.now(), "syncedMs"));
}

async function listMailbox(): Promise<MailboxItem[]> {
  const items: MailboxItem[] = [];
  let pageToken = "";
  for (let pages = 0; pages === 0 || (pageToken && pages < MAX_PAGES); pages++) {
    const page = await messaging.getMailbox({ pageToken, withNotices: true });
    items.push(...page.items.filter(({ circle }) => isId(circle)));
    pageToken = page.nextPageToken;
  }
  return items;
}

async function readItem(session: Session, { circle: id, status, head }: MailboxItem): Promise<void> {
  const circle = await session.getCircle(id);
  const { state } = circle;
  if (state.status !== status) {
    state.status = status;
    await session.save(circle);
  }
  if (status === MailboxStatus.HIDDEN || Date.now() < state.retryAtMs) return;
  try {
    if (head > state.cursor || state.pending) await settle(session, circle);
  } catch (error) {
    if (reasonOf(error) === ROSTER_UNPROVEN) {
      // Another operator can plant such circles, and each attempt searches the chain.
      state.retryAtMs = Date.now() + DAY_MS;
      await session.save(circle);
    }
    // Otherwise the log is read, and only a renewal of the group waits.
    const isRenewal = state.pending?.nextGroup !== undefined && !state.pending.event;
    if (reasonOf(error) !== "HOME_UNREACHABLE" || !isRenewal) throw error;
  }
  if (session.hasNotices) await readBacklog(session, circle);
}

// Brings this device level with its person's mailbox. A circle that fails does not hold up the others.
import { device } from "../../device/device.ts";
import { ConnectError } from "@connectrpc/connect";
import { type MailboxItem, MailboxStatus } from "../../gen/vivim/v1/messaging_pb.js";
import { prove } from "../../node/facts.ts";
import { decodeBody } from "../../outbox/entry.ts";
import { enqueue, listEntries, type StoredEntry } from "../../outbox/outbox.ts";
import { isId } from "../events/conversation.ts";
import { listOutbox } from "../events/table.ts";
import { causeOf, isOfCircle, reasonOf, Refusal } from "../failures.ts";
import { getEndpointsKey, parseEndpoints } from "../keys/records.ts";
import { messaging } from "../service.ts";
import { unlockArchive, updateArchive } from "./archive.ts";
import { writeToGroup } from "./group-writer.ts";
import { ROSTER_UNPROVEN } from "./log-reader.ts";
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

/** Checks this device's key, and makes it reachable. */
export async function connect(session: Session, claim: Claim): Promise<void> {
  const [{ home, hasPeers, options }, proven] = await Promise.all([
    messaging.getMailbox({}),
    prove(getEndpointsKey(session.self)),
    session.chain.load([session.self]),
  ]);
  session.home = home;
  const { keys, signingKey } = session.chain.get(session.self);
  if (!keys.has(session.key)) throw new Refusal("SIGNER_NOT_AUTHORIZED", "This browser's key may not use messages.");
  const endpoints = parseEndpoints(proven.value);
  const named = endpoints.find(({ type }) => type === ENDPOINT_TYPE)?.uri;
  if (named !== undefined && named !== home && claim !== "move") {
    throw new Refusal("MAILBOX_ELSEWHERE", "Your mailbox is at another operator.");
  }
  if (options) session.staging.add((transaction) => transaction.objectStore("records").put(options, "options"));
  session.hasChanged ||= session.installation.state.publishedAt !== home;
  await session.installation.publish(home);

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

/** Reads all logs, sends what waits, and updates the archive. */
export async function synchronize(session: Session): Promise<void> {
  const { installation } = session;
  let isComplete = true;
  for (const item of await listMailbox()) {
    if (!(await tolerate(session, "A conversation cannot be read", () => readItem(session, item)))) isComplete = false;
  }
  if (installation.state.hasNewKeys) await unlockArchive(session);
  if (isComplete) installation.prune();
  for (const conversation of new Set((await listOutbox(session.database)).map((record) => record.conversation))) {
    await tolerate(session, "A message still waits", () => retry(session, conversation));
  }

  const broken = (await session.listCircles()).filter(
    ({ state }) => state.needsRestart && state.status === MailboxStatus.ACTIVE,
  );
  await installation.publish(session.home, broken.length > 0);
  for (const circle of broken) {
    await tolerate(session, "A conversation cannot be joined again", () => writeToGroup(session, circle));
  }
  await tolerate(session, "Your archive is not up to date", () => updateArchive(session));
}

async function listMailbox(): Promise<MailboxItem[]> {
  const items: MailboxItem[] = [];
  let pageToken = "";
  for (let pages = 0; pages === 0 || (pageToken && pages < MAX_PAGES); pages++) {
    const page = await messaging.getMailbox({ pageToken });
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
  if (status === MailboxStatus.HIDDEN || (head <= state.cursor && !state.pending) || Date.now() < state.retryAtMs)
    return;
  try {
    await settle(session, circle);
  } catch (error) {
    if (reasonOf(error) === ROSTER_UNPROVEN) {
      // Another operator can plant such circles, and each attempt searches the chain.
      state.retryAtMs = Date.now() + DAY_MS;
      await session.save(circle);
    }
    throw error;
  }
}

/** Only a failure of the called node ends the whole operation. */
async function tolerate(session: Session, failure: string, step: () => Promise<void>): Promise<boolean> {
  try {
    await step();
    return true;
  } catch (error) {
    if (!isOfCircle(error) || (error instanceof ConnectError && reasonOf(error) === undefined)) throw error;
    session.warnings.push(`${failure}: ${causeOf(error)}`);
    return false;
  }
}

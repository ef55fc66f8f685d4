// Appends entries: docs/spec/messages.md#the-outbox. An entry is durable here before it leaves, and the same bytes are
// sent until the home has answered.
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  CircleKind,
  type CircleTerms,
  EntryBodySchema,
  EntryPayloadSchema,
  type Succession,
} from "../../gen/vivim/v1/circle_pb.js";
import {
  AppendEntryRequestSchema,
  type AppendEntryResponse,
  AppendEntryResponseSchema,
} from "../../gen/vivim/v1/messaging_pb.js";
import { isRetryable, Refusal } from "../../node/errors.ts";
import type { Effects, PendingEntry } from "../database.ts";
import type { MessageDevice } from "../device.ts";
import { causeOf, isOfCircle, reasonOf } from "../failures.ts";
import { markFailed } from "../tables/delivery.ts";
import { deriveCircleId, isAudience, signEntry } from "./entry.ts";
import type { LocalCircle } from "./local-circle.ts";
import { readLog } from "./log-reader.ts";
import { askForPage } from "./pages.ts";
import { abandon, acknowledge, chainEntries, hasExpired, isWithdrawal, listEntries } from "./pending-entries.ts";
import type { Session } from "./session.ts";

/** An entry before it is signed. */
export type Draft = {
  body: MessageInitShape<typeof EntryBodySchema>;
  payload?: MessageInitShape<typeof EntryPayloadSchema>;
  effects?: Effects;
};

const MAX_ATTEMPTS = 30;
const MAX_PAUSE_MS = 400;

/** How often to look for an acknowledged entry, which may have to come back from another operator. */
const MAX_POLLS = 100;
const POLL_PAUSE_MS = 50;

const pause = (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs));
const isWorthRebuilding = (error: unknown) => ["CIRCLE_CONFLICT", "ENTRY_REPLAYED"].includes(reasonOf(error) ?? "");
const isFinal = (error: unknown) => !isRetryable(error) && reasonOf(error) !== undefined;

/** Reads a circle that only needs its terms to exist, and creates it if the home lacks it. */
export async function openCircle(session: Session, terms: CircleTerms, succession?: Succession): Promise<LocalCircle> {
  const circle = await session.getCircle(deriveCircleId(terms, session.self));
  if (await settle(session, circle)) return circle;
  try {
    const draft: Draft = { body: { content: { case: "create", value: terms }, succession } };
    await submit(session, circle, await storePending(session, circle, [draft], terms.home));
  } catch (error) {
    if (reasonOf(error) !== "CIRCLE_EXISTS") throw error;
    await readLog(session, circle);
  }
  return circle;
}

/** Builds an entry on the head of the log and appends it, again if another has come first. Returns its sequence. */
export async function append(
  session: Session,
  circle: LocalCircle,
  build: () => Draft | Promise<Draft>,
  home?: string,
): Promise<bigint> {
  for (let attempt = 1; ; attempt++) {
    await settle(session, circle);
    requireSettled(circle);
    const pending = await storePending(session, circle, [await build()], home ?? circle.home);
    try {
      return await submit(session, circle, pending);
    } catch (error) {
      if (!isWorthRebuilding(error) || attempt === MAX_ATTEMPTS) throw error;
      await pause(Math.random() * Math.min(MAX_PAUSE_MS, 20 * attempt));
    }
  }
}

/**
 * Appends messages as one batch, to a circle that was just read, or an entry that has a condition. Returns false if the
 * home has refused them all.
 */
export async function tryAppend(session: Session, circle: LocalCircle, drafts: Draft[]): Promise<boolean> {
  const pending = await storePending(session, circle, drafts, circle.home);
  let sequence: bigint;
  try {
    sequence = await send(session, circle, pending);
  } catch (error) {
    if (isFinal(error)) return false;
    throw error;
  }
  await awaitEcho(session, circle, sequence);
  return true;
}

/** Refuses to write while the log lacks what this device has written or read before. */
export function requireSettled({ state }: LocalCircle): void {
  if (state.pending) {
    throw new Refusal("HOME_UNREACHABLE", "The circle's operator has not yet delivered your last entry here.");
  }
  if (state.isRewound) {
    throw new Refusal("HOME_UNREACHABLE", "The circle's operator has not yet delivered its whole log here.");
  }
}

/** Reads the log, and learns the fate of an entry that an earlier operation has left open. Returns as `readLog`. */
export async function settle(session: Session, circle: LocalCircle): Promise<boolean> {
  const exists = await readLog(session, circle);
  const { pending } = circle.state;
  if (!pending || circle.state.successor) return exists;
  if (isBuiltAnew(session, circle, pending)) {
    abandon(circle);
    await session.save(circle);
    return exists;
  }
  try {
    await submit(session, circle, pending);
  } catch (error) {
    if (circle.state.pending || !isOfCircle(error)) throw error;
    // An event is still in the outbox, and will be encrypted anew.
    if (!isWorthRebuilding(error)) session.warnings.push(`An earlier entry has failed: ${causeOf(error)}`);
  }
  return readLog(session, circle);
}

/**
 * A message in a notice may have been deleted meanwhile. What waits for the user's former operator now leaves through a
 * circle at the new one.
 */
function isBuiltAnew({ home }: Session, { kind }: LocalCircle, pending: PendingEntry): boolean {
  if (kind === CircleKind.NOTICES || isWithdrawal(pending)) return true;
  const { request } = pending;
  return (kind === CircleKind.DIRECT || isAudience(kind)) && !!request.entry?.payload.length && request.home !== home;
}

/** Signs an entry or a batch, and makes it durable together with the circle's group. */
async function storePending(
  session: Session,
  circle: LocalCircle,
  drafts: Draft[],
  home: string,
): Promise<PendingEntry> {
  // Reading may have renewed the installation, and a leaf without a package would soon be removed.
  await session.installation.publish(session.home);
  const entries: PendingEntry[] = [];
  for (const draft of drafts) entries.push(await sign(session, circle, draft, home));
  const pending = chainEntries(entries);
  if (!pending) throw new RangeError("A batch needs an entry.");
  circle.state.pending = pending;
  await session.save(circle);
  return pending;
}

async function sign(session: Session, circle: LocalCircle, draft: Draft, home: string): Promise<PendingEntry> {
  const { installation } = session;
  const body = create(EntryBodySchema, draft.body);
  body.circle = circle.id;
  body.sender = session.self;
  body.key = session.key;
  body.installation = installation.id;
  body.counter = installation.takeCounter();
  body.height = session.chain.get(session.self).height;
  if (body.content.case !== "create" && body.rosterHash.length === 0) body.rosterHash = circle.roster.hash;
  const entry = await signEntry(session.device, body, draft.payload && create(EntryPayloadSchema, draft.payload));
  return { ...draft.effects, request: create(AppendEntryRequestSchema, { entry, home }) };
}

async function submit(session: Session, circle: LocalCircle, pending: PendingEntry): Promise<bigint> {
  const wasAcknowledged = pending.sequence !== undefined;
  const sequence = pending.sequence ?? (await send(session, circle, pending));
  await awaitEcho(session, circle, wasAcknowledged ? await offerAgain(session, circle, pending) : sequence);
  return sequence;
}

/** Reads the log until it shows what is pending, which it must by the sequence `latest`. */
async function awaitEcho(session: Session, circle: LocalCircle, latest: bigint): Promise<void> {
  const { state } = circle;
  for (let poll = 0; poll < MAX_POLLS; poll++) {
    await readLog(session, circle);
    const { pending } = state;
    if (!pending) break;
    if (pending.request.home === session.home || state.cursor >= latest) {
      if (hasExpired(session, pending) && !pending.nextGroup) {
        abandon(circle);
        return session.save(circle);
      }
      const problem = "The circle's operator has acknowledged an entry that its log lacks.";
      // The events of a batch are still in the outbox.
      const lost = pending.sequence === undefined ? undefined : pending.event;
      if (lost) session.staging.add((transaction) => markFailed(transaction, lost.id, problem));
      // If it had a commit, the reader has noticed.
      abandon(circle);
      await session.save(circle);
      throw new Refusal("ENTRY_LOST", problem);
    }
    await pause(POLL_PAUSE_MS);
  }
}

/**
 * Hands back an acknowledged entry, since the home may have lost it before this device has read it. Returns the sequence
 * by which the log must show it.
 */
async function offerAgain(session: Session, { id, state }: LocalCircle, pending: PendingEntry): Promise<bigint> {
  const { request, stamp, sequence = 0n } = pending;
  if (!stamp?.length) return sequence;
  const entries = [{ sequence, stamp, entry: request.entry }];
  const { head, refused } = await session.device.messaging.restoreEntries({ circle: id, home: request.home, entries });
  return refused > 0 || state.isShutOut ? 0n : head;
}

/** Returns the sequence of the entry, or of the last one of its batch. */
async function send(session: Session, circle: LocalCircle, pending: PendingEntry): Promise<bigint> {
  let sequence: bigint;
  try {
    if (pending.following) sequence = await sendBatch(session.device, pending);
    else ({ sequence, stamp: pending.stamp } = await sendOne(session, circle, pending));
  } catch (error) {
    if (!isFinal(error)) throw error;
    // A home checks the quota before it sees that a batch is a repeat.
    if (pending.isBatchAccepted && reasonOf(error) === "MESSAGE_QUOTA_EXCEEDED") requireSettled(circle);
    if (reasonOf(error) === "ENTRY_REPLAYED") await session.installation.renew();
    abandon(circle);
    await session.save(circle);
    throw error;
  }
  if (pending.following) {
    for (const entry of listEntries(pending)) entry.isBatchAccepted = true;
  } else {
    acknowledge(session, circle, pending, sequence);
  }
  await session.save(circle);
  return sequence;
}

async function sendOne(session: Session, circle: LocalCircle, pending: PendingEntry): Promise<AppendEntryResponse> {
  const { request, condition } = pending;
  if (!condition) return session.device.messaging.appendEntry(request);
  const read = askForPage(circle, circle.state.cursor);
  const { appended, page } = await session.device.messaging.appendAndRead({ append: request, keys: condition, read });
  if (page) session.pages.keep(circle, read.after, page);
  return appended ?? create(AppendEntryResponseSchema);
}

async function sendBatch(device: MessageDevice, pending: PendingEntry): Promise<bigint> {
  const entries = listEntries(pending).flatMap(({ request }) => request.entry ?? []);
  return (await device.messaging.appendEntries({ entries, home: pending.request.home })).sequence;
}

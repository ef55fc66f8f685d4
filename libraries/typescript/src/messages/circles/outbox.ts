// Holds this device's own events until their circle's home has them, and sends each conversation's in order.
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { CircleKind, CircleTermsSchema } from "../../gen/vivim/v1/circle_pb.js";
import {
  type MessageEvent,
  MessageEventSchema,
  type ReceivedEvent,
  ReceivedEventSchema,
} from "../../gen/vivim/v1/message_pb.js";
import { type ChatMessageOptions, MailboxStatus } from "../../gen/vivim/v1/messaging_pb.js";
import { Refusal } from "../../node/errors.ts";
import { ensure, Invalid, sha256, toHex } from "../../protocol/encoding.ts";
import { KeyRange } from "../../storage/ranges.ts";
import { addUnpins, type FileDraft, listAwaited, sealFile } from "../attachments.ts";
import { randomBytes } from "../bytes.ts";
import { signEvent } from "../crypto/proof.ts";
import { type Change, readRecord, Stage, type Transaction } from "../database.ts";
import type { MessageDevice } from "../device.ts";
import { findCircle, isOfFriends } from "../events/conversation.ts";
import { MAX_EVENT_BYTES, validateEvent } from "../events/rules.ts";
import { addEvent, decodeEvent, listFiles, listOutbox, removeEvent } from "../events/table.ts";
import { causeOf, invariant, reasonOf } from "../failures.ts";
import { markFailed } from "../tables/delivery.ts";
import { findNewest } from "../tables/lineage.ts";
import { addUpload, type StoredFile } from "../tables/uploads.ts";
import { postToFriends } from "./audience-writer.ts";
import { SALT_BYTES } from "./entry.ts";
import { tryWriteAtOnce, writeBatchToGroup, writeToGroup } from "./group-writer.ts";
import type { LocalCircle } from "./local-circle.ts";
import { openCircle, requireSettled, settle } from "./log-writer.ts";
import { listEntries } from "./pending-entries.ts";
import { getRemembered } from "./remembered-keys.ts";
import { SHUT_OUT, tryMerge } from "./roster-writer.ts";
import { isInRoster } from "./roster.ts";
import type { Session } from "./session.ts";

/** An event's action, and its expiry. */
export type EventDraft = MessageInitShape<typeof MessageEventSchema>;

/** `files` become the attachments of the event's message. They and `alongside` are durable together with the event. */
export type EventExtras = { files?: FileDraft[]; alongside?: Change };

/** A node that lags may not know a new person yet. After this time, the DID counts as mistyped. */
const UNKNOWN_PERSON_TIMEOUT_MS = 10 * 60_000;

/** Checks an event, and stores it. It calls no node, and needs no turn. Events keep the order of the calls. */
export function enqueueEvent(
  device: MessageDevice,
  conversation: string,
  draft: EventDraft,
  extras: EventExtras = {},
): Promise<ReceivedEvent> {
  const enqueued = device.lastEnqueued.then(() => storeEvent(device, conversation, draft, extras));
  device.lastEnqueued = enqueued.catch(() => undefined);
  return enqueued;
}

async function storeEvent(
  device: MessageDevice,
  conversation: string,
  draft: EventDraft,
  { files = [], alongside }: EventExtras,
): Promise<ReceivedEvent> {
  const database = await device.getDatabase();
  const sent = create(MessageEventSchema, draft);
  const { action } = sent;
  const uploads: StoredFile[] = [];
  for (const file of files) {
    invariant(action.case === "message", "only a message has files");
    const { attachment, stored } = await sealFile(file);
    action.value.attachments.push(attachment);
    uploads.push(stored);
  }
  sent.salt = randomBytes(SALT_BYTES);
  sent.sender = device.did;
  sent.timestampMs = BigInt(Date.now());
  sent.proof = await signEvent(device, sent);
  const event = toBinary(MessageEventSchema, sent);
  try {
    ensure(event.length <= MAX_EVENT_BYTES, `a message has at most ${MAX_EVENT_BYTES} bytes in all`);
    validateEvent(sent, false);
  } catch (error) {
    throw error instanceof Invalid ? new Refusal("MALFORMED", `This cannot be sent: ${error.message}.`) : error;
  }
  const forbidden = findForbidden(await readRecord(database, "options"), sent);
  if (forbidden) throw new Refusal("CHAT_FORBIDDEN", `Your operator ${forbidden}.`);

  // Until the home gives it a sequence, it stands below all that is there.
  const newest = await database
    .transaction("events")
    .store.index("message")
    .openCursor(KeyRange.bound([conversation], [conversation, Infinity]), "prev");
  const last = Math.max(newest?.key[1] ?? 0, Number((await listOutbox(database)).at(-1)?.sequence ?? 0));
  const sequence = BigInt(Math.max(device.clock.toNodeTime(Date.now()) * 1_000, last + 1));
  const record = create(ReceivedEventSchema, { id: toHex(sha256(event)), event, conversation, sequence });
  await device.commit(async (transaction) => {
    // Another tab may be following the circle's move just now.
    record.conversation = await findNewest(transaction, conversation);
    if (action.case === "delete") await unpinFilesOf(transaction, action.value.target);
    await addEvent(device.clock, transaction, record, Stage.outbox);
    for (const file of uploads) await addUpload(transaction, file);
    await alongside?.(transaction);
  });
  device.host.publish("messagesChanged", null);
  return record;
}

/** Takes an event out of the outbox, and frees its files, unless it may have left. The caller must have the turn. */
export async function tryWithdraw(device: MessageDevice, id: string): Promise<boolean> {
  if (await mayHaveLeft(device, id)) return false;
  await device.commit(
    (transaction) => unpinFilesOf(transaction, id),
    (transaction) => removeEvent(transaction, id),
  );
  return true;
}

/** Leaves a message in the outbox as failed, unless it may have left. The caller must have the turn. */
export async function tryFail(device: MessageDevice, id: string, reason: string): Promise<boolean> {
  if (await mayHaveLeft(device, id)) return false;
  await device.commit((transaction) => markFailed(transaction, id, reason));
  return true;
}

/**
 * Lists which of a conversation's waiting events may leave now. A message that waits for a file holds up the later
 * messages, and its own changes. Calls, and changes of earlier messages, pass it.
 */
export async function listReady(device: MessageDevice, waiting: ReceivedEvent[]): Promise<ReceivedEvent[]> {
  const held = new Set<string>();
  for (const record of waiting) {
    const { action } = decodeEvent(record);
    const isBehind =
      action.case === "message" ? !action.value.call && held.size > 0 : held.has(action.value?.target ?? "");
    if (isBehind || (await listAwaited(device, record)).length > 0) held.add(record.id);
  }
  return waiting.filter(({ id }) => !held.has(id));
}

/** Whether an event is no longer in the outbox, or is part of a pending entry. */
export async function mayHaveLeft(device: MessageDevice, id: string): Promise<boolean> {
  const database = await device.getDatabase();
  if ((await database.get("events", id))?.stage !== Stage.outbox) return true;
  const entries = (await database.getAll("circles")).flatMap(({ pending }) => listEntries(pending));
  return entries.some(({ event }) => event?.id === id);
}

async function unpinFilesOf(transaction: Transaction, message: string): Promise<void> {
  const row = await transaction.objectStore("events").get(message);
  const files = row ? listFiles(row.record) : [];
  if (files.length > 0) await addUnpins(files)(transaction);
}

/** Sends what waits for a conversation, as far as its files are uploaded. */
export async function flush(session: Session, conversation: string): Promise<void> {
  const circle = await openConversation(session, conversation);
  await sendWaiting(session, circle, conversation);
  // The node takes an answer for accepting a request.
  for (const answered of await session.listCircles()) {
    if (answered.state.conversation !== conversation || answered.state.status !== MailboxStatus.REQUEST) continue;
    answered.state.status = MailboxStatus.ACTIVE;
    await session.save(answered);
  }
}

/** In place of a connection and a flush, sends the only waiting event of a conversation in one call, if that suffices. */
export async function trySendAtOnce(session: Session, record: ReceivedEvent): Promise<boolean> {
  const { device, database } = session;
  const view = getRemembered(device).find(record.conversation);
  if (!view || decodeEvent(record).action.case === "delete" || listFiles(record).length > 0) return false;
  const waiting = (await listOutbox(database)).filter(({ conversation }) => conversation === record.conversation);
  const [only] = waiting;
  if (waiting.length > 1 || only?.id !== record.id) return false;

  const { pending, isRewound, isLeaving, isShutOut, successor, merge } = (await session.getCircle(view.circle)).state;
  if (pending || isRewound || isLeaving || isShutOut || successor || merge) return false;
  if ((await session.listUnaccepted()).has(record.conversation)) return false;
  if (!(await session.chain.tryRecall(view.keys))) return false;
  session.home = view.home;
  await session.installation.showUse(view.home);
  return tryWriteAtOnce(session, view, only);
}

/** As `flush`. A message that its circle refuses stays as failed. A mere change goes, since its author cannot see it. */
export async function retry(session: Session, conversation: string): Promise<void> {
  try {
    await flush(session, conversation);
  } catch (error) {
    const reason = reasonOf(error) ?? "";
    const isUnknown = reason === "DID_UNKNOWN" && (await hasWaitedLong(session, conversation));
    const isRefused = isUnknown || ["CIRCLE_FORBIDDEN", "CIRCLE_UNKNOWN"].includes(reason);
    if (!isRefused || isOfFriends(conversation)) throw error;
    for (const record of await listOutbox(session.database)) {
      if (record.conversation !== conversation) continue;
      if (decodeEvent(record).action.case !== "message") await tryWithdraw(session.device, record.id);
      else session.staging.add((transaction) => markFailed(transaction, record.id, causeOf(error)));
    }
    await session.staging.commit();
    session.hasChanged = true;
    session.warnings.push(`A message that waited has failed: ${causeOf(error)}`);
  }
}

async function hasWaitedLong({ database, device }: Session, conversation: string): Promise<boolean> {
  const oldest = (await listOutbox(database)).find((record) => record.conversation === conversation);
  return oldest !== undefined && oldest.sequence / 1_000n < device.clock.now() - UNKNOWN_PERSON_TIMEOUT_MS;
}

/** The first event goes alone, with the commit that the group may need. The others follow in batches. */
async function sendWaiting(session: Session, circle: LocalCircle, conversation: string): Promise<void> {
  // Opening has settled the entries of an earlier operation, which may have been some of these.
  const all = (await listOutbox(session.database)).filter((record) => record.conversation === conversation);
  const waiting = await listReady(session.device, all);
  const isPost = circle.kind === CircleKind.FRIENDS;
  let mayBatch = !isPost;
  for (let sent = 0, next = waiting[0]; next; next = waiting[sent]) {
    // Until the log shows a batch, its events must neither be sent again nor overtaken.
    const { pending } = circle.state;
    if (pending?.event && pending.sequence === undefined) requireSettled(circle);
    if (mayBatch && sent > 0 && waiting.length - sent > 1) {
      const batched = await writeBatchToGroup(session, circle, waiting.slice(sent));
      sent += batched;
      mayBatch = batched > 0;
    } else {
      await (isPost ? postToFriends : writeToGroup)(session, circle, next);
      sent++;
    }
  }
}

/** Says which option of the operator forbids an event. It cannot check that in ciphertext. */
function findForbidden(options: ChatMessageOptions | undefined, { action }: MessageEvent): string | undefined {
  if (!options) return undefined;
  if (action.case === "edit" && !options.allowEditing) return "has turned off editing";
  if (action.case === "react" && action.value.emoji && !options.allowReactions) return "has turned off reactions";
  if (action.case !== "message") return undefined;
  const { replyTo, threadId, attachments } = action.value;
  if ((replyTo || threadId) && !options.allowThreads) return "has turned off replies";
  return attachments.length > options.maxAttachments
    ? `allows ${options.maxAttachments} attachments in a message`
    : undefined;
}

async function openNamed(session: Session, circle: LocalCircle): Promise<LocalCircle> {
  const { state } = circle;
  // The events of an accepted batch are still in the outbox, and must not fail with those that never left.
  if (state.isLeaving && state.pending?.isBatchAccepted) requireSettled(circle);
  if (state.isLeaving) throw new Refusal("CIRCLE_FORBIDDEN", "You have left the circle.");
  const exists = await settle(session, circle);
  if (state.isShutOut) throw new Refusal("CIRCLE_UNKNOWN", SHUT_OUT);
  // Such a log may never be whole again, and the message would wait for ever.
  if (state.isRewound && state.roster && !isInRoster(state.roster, session.self)) {
    throw new Refusal("CIRCLE_FORBIDDEN", "Only the circle's members may write to it.");
  }
  if (!exists && !state.isRewound) throw new Refusal("CIRCLE_UNKNOWN", "This node has no such circle that you are in.");
  await tryMerge(session, circle);
  return circle;
}

async function openConversation(session: Session, conversation: string): Promise<LocalCircle> {
  const id = findCircle(conversation);
  if (id !== undefined) return openNamed(session, await session.getCircle(id));
  const { home } = session;
  if (isOfFriends(conversation))
    return openCircle(session, create(CircleTermsSchema, { kind: CircleKind.FRIENDS, home }));
  if (await session.chain.findUnregistered([conversation])) {
    throw new Refusal("DID_UNKNOWN", "Nobody on this chain has that DID.");
  }
  return openCircle(session, create(CircleTermsSchema, { kind: CircleKind.DIRECT, home, peer: conversation }));
}

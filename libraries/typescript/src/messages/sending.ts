// Stores an event with its files, and only then calls the node: docs/spec/messages.md#the-outbox. Files go up outside
// the operations' turns, so that a large one holds up nothing that arrives.
import type { ReceivedEvent } from "../gen/vivim/v1/message_pb.js";
import { forgetUploads, listAwaited, releaseFiles, uploadFiles } from "./attachments.ts";
import { updateStored } from "./circles/mailbox.ts";
import {
  enqueueEvent,
  type EventDraft,
  type EventExtras,
  flush,
  listReady,
  mayHaveLeft,
  retry,
  tryFail,
  trySendAtOnce,
  tryWithdraw,
} from "./circles/outbox.ts";
import { getRemembered } from "./circles/remembered-keys.ts";
import { Stage } from "./database.ts";
import type { MessageDevice } from "./device.ts";
import { decodeEvent, listOutbox } from "./events/table.ts";
import { causeOf, isPassing, reasonOf } from "./failures.ts";
import { LOCK } from "./store.ts";
import { run, takeTurn } from "./turn.ts";

/**
 * `isDelivered` says that the circle's operator has the event, and nothing of its readers. If not, it waits in the
 * outbox, from where the next synchronisation sends it. `isDelayed` says that some readers' operators are out of reach.
 * `isCancelled` says that the message was taken out of the outbox before it could leave.
 */
export type Sent = { id: string; isDelivered: boolean; isDelayed?: boolean; isCancelled?: boolean };

/** An event that is durable. `outcome` ends with the first attempt, and rejects if the event has failed for good. */
export type Queued = { id: string; outcome: Promise<Sent> };

/** An upload has failed for its file. Any other cause, such as a wrong node, can be mended. */
const FILE_REFUSALS = ["STORAGE_QUOTA_EXCEEDED", "FILE_TAKEN_DOWN", "INVALID_ARGUMENT"];

/** Refusals of an entry that the user or the operator can mend. */
const MENDABLE = ["MESSAGE_QUOTA_EXCEEDED", "MAILBOX_ELSEWHERE", "DISK_FULL"];

/** Sends any event. A caller who gets an error sends again, so only an event that can never arrive causes one. */
export async function send(
  device: MessageDevice,
  conversation: string,
  draft: EventDraft,
  extras: EventExtras = {},
): Promise<Sent> {
  const record = await enqueueEvent(device, conversation, draft, extras);
  try {
    return await deliver(device, record);
  } catch (error) {
    // What is stored alongside may rely on the event, so the next synchronisation decides whether it has failed.
    if (isPassing(error) || extras.alongside || !(await withdraw(device, record.id))) {
      return { id: record.id, isDelivered: false };
    }
    await releaseFiles(device).catch(console.warn);
    if (draft.action?.case !== "delete") throw error;
    throw new Error(`The message is erased here, but others keep it: ${causeOf(error)}`, { cause: error });
  }
}

/** As `send`, but it returns once the event is durable. Its caller has then let go of it, so a refused one stays as failed. */
export async function queue(
  device: MessageDevice,
  conversation: string,
  draft: EventDraft,
  extras: EventExtras = {},
): Promise<Queued> {
  const record = await enqueueEvent(device, conversation, draft, extras);
  const outcome = deliver(device, record).catch(async (error: unknown) => {
    if (MENDABLE.includes(reasonOf(error) ?? "")) warnOfWaiting(device, error);
    else if (!isPassing(error) && (await fail(device, record, error))) throw error;
    return { id: record.id, isDelivered: false };
  });
  return { id: record.id, outcome };
}

/** Uploads the files of all that waits, and sends it. A synchronisation leaves those messages in the outbox. */
export async function sendFiles(device: MessageDevice): Promise<void> {
  const outbox = await listOutbox(await device.getDatabase());
  for (const [conversation, records] of Map.groupBy(outbox, (record) => record.conversation)) {
    const attempted: ReceivedEvent[] = [];
    try {
      for (const record of records) {
        if ((await listAwaited(device, record)).length === 0) continue;
        attempted.push(record);
        await uploadOrFail(device, record);
        await sendWaiting(device, conversation);
      }
    } catch (error) {
      if (isPassing(error)) throw error;
      warnOfWaiting(device, error);
    } finally {
      forgetUploads(device, attempted);
    }
  }
}

/** Uploads the files of pending entries again. A synchronisation repeats those entries, perhaps to a restored node. */
export async function uploadPending(device: MessageDevice): Promise<void> {
  for (const record of await listOutbox(await device.getDatabase())) {
    if ((await listAwaited(device, record)).length === 0 || !(await mayHaveLeft(device, record.id))) continue;
    try {
      await uploadFiles(device, record);
    } catch (error) {
      if (isPassing(error)) throw error;
      device.host.publish("messageWarnings", [`A message may arrive without its file: ${causeOf(error)}`]);
    } finally {
      forgetUploads(device, [record]);
    }
  }
}

/** Sends what waits for a conversation, as far as its files are uploaded. */
export async function sendWaiting(device: MessageDevice, conversation: string): Promise<void> {
  if ((await listOutbox(await device.getDatabase())).length === 0) return;
  await run(device, "none", async (session) => {
    const newest = await session.findNewest(conversation);
    const isWaiting = (await listOutbox(session.database)).some((record) => record.conversation === newest);
    if (isWaiting) await session.tolerate("A message still waits", () => retry(session, newest));
  });
}

/** Takes an event out of the outbox, and stops its upload. Returns false if it is not there, or may have left. */
export async function withdraw(device: MessageDevice, id: string): Promise<boolean> {
  const isWithdrawn = await device.storage.locks.run(LOCK, () => tryWithdraw(device, id));
  if (isWithdrawn) device.host.publish("messagesChanged", null);
  return isWithdrawn;
}

async function deliver(device: MessageDevice, record: ReceivedEvent): Promise<Sent> {
  try {
    return await uploadAndFlush(device, record);
  } catch (error) {
    if (isPassing(error)) device.host.publish("sendingDelayed", null);
    throw error;
  }
}

async function uploadAndFlush(device: MessageDevice, record: ReceivedEvent): Promise<Sent> {
  const { id, conversation } = record;
  const waiting = (await listOutbox(await device.getDatabase())).filter((one) => one.conversation === conversation);
  if ((await listReady(device, waiting)).some((one) => one.id === id)) return flushFor(device, record);
  const place = waiting.findIndex((one) => one.id === id);
  const earlier = waiting.slice(0, Math.max(place, 0));
  try {
    const isUploaded = await tryUpload(device, earlier, record);
    return isUploaded ? await flushFor(device, record) : { id, isDelivered: false };
  } finally {
    forgetUploads(device, [...earlier, record]);
  }
}

/** Returns false if the message must wait, and throws only if its own file is refused. */
async function tryUpload(device: MessageDevice, earlier: ReceivedEvent[], record: ReceivedEvent): Promise<boolean> {
  try {
    for (const one of earlier) await uploadOrFail(device, one);
    await uploadFiles(device, record);
    return true;
  } catch (error) {
    if (FILE_REFUSALS.includes(reasonOf(error) ?? "")) throw error;
    if (isPassing(error)) device.host.publish("sendingDelayed", null);
    else warnOfWaiting(device, error);
    return false;
  }
}

/** Sends what is ready in an event's conversation, and says what has become of the event. */
async function flushFor(device: MessageDevice, record: ReceivedEvent): Promise<Sent> {
  const { id, conversation } = record;
  const { action } = decodeEvent(record);
  const isKnown = getRemembered(device).find(conversation) !== undefined;
  if (isKnown && (await takeTurn(device, (session) => trySendAtOnce(session, record))))
    return { id, isDelivered: true, isDelayed: false };

  const sent = await run(device, "if-missing", async (session): Promise<Sent> => {
    const isCancelled = action.case === "message" && !(await session.database.get("events", id));
    await flush(session, await session.findNewest(conversation));
    if (action.case === "delete") await updateStored(session);
    return { id, isDelivered: false, ...(isCancelled ? { isCancelled } : { isDelayed: session.isDelayed }) };
  });
  if (action.case === "delete") await releaseFiles(device).catch(console.warn);
  const row = await (await device.getDatabase()).get("events", id);
  return { ...sent, isDelivered: !sent.isCancelled && row?.stage !== Stage.outbox };
}

function warnOfWaiting(device: MessageDevice, error: unknown): void {
  device.host.publish("messageWarnings", [`A message still waits: ${causeOf(error)}`]);
}

/** A message whose file is refused stays as failed, and no longer holds up the later ones. */
async function uploadOrFail(device: MessageDevice, record: ReceivedEvent): Promise<void> {
  try {
    await uploadFiles(device, record);
  } catch (error) {
    if (!FILE_REFUSALS.includes(reasonOf(error) ?? "")) throw error;
    await fail(device, record, error);
    device.host.publish("messageWarnings", [`A message that waited has failed: ${causeOf(error)}`]);
  }
}

async function fail(device: MessageDevice, { id }: ReceivedEvent, error: unknown): Promise<boolean> {
  const hasFailed = await device.storage.locks.run(LOCK, () => tryFail(device, id, causeOf(error)));
  if (hasFailed) device.host.publish("messagesChanged", null);
  return hasFailed;
}

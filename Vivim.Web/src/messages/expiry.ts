// Erases the messages that have expired by the node's clock.
import { requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { getNodeTime, isClockConfirmed } from "../node/clock.ts";
import { releaseFiles } from "./attachments.ts";
import { type EventRow, Stage } from "./database.ts";
import { decodeEvent, removeEvent } from "./events/table.ts";
import { commit, getDatabase } from "./store.ts";

const UNSENT = "A disappearing message has expired before it could be sent.";

/** Does nothing while the node's time is only estimated. The views hide such messages meanwhile. */
export async function eraseExpired(): Promise<void> {
  const database = await getDatabase();
  if (!isClockConfirmed()) return;
  const rows = await database.getAllFromIndex("events", "expiry", IDBKeyRange.upperBound(getNodeTime()));
  if (rows.length === 0) return;
  await commit(async (transaction) => {
    for (const { record } of rows) await removeEvent(transaction, record.id);
  });
  publish("messagesChanged", null);
  if (rows.some(isUnsent)) publish("messageWarnings", [UNSENT]);
  const own = rows.map(({ record }) => decodeEvent(record)).filter(({ sender }) => sender === requireSession().did);
  await releaseFiles(own.flatMap(({ action }) => (action.case === "message" ? action.value.attachments : [])));
}

/** Returns the node's time at which the next message expires. */
export async function findNextExpiry(): Promise<number | undefined> {
  const index = (await getDatabase()).transaction("events").store.index("expiry");
  for await (const { value } of index.iterate(IDBKeyRange.lowerBound(getNodeTime(), true))) {
    if (value.message) return value.expiry;
  }
  return undefined;
}

function isUnsent({ stage, message }: EventRow): boolean {
  return stage === Stage.outbox && message !== undefined;
}

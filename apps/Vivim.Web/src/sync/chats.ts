// Joins the state of the chats to the documents "reads" and "chats": docs/spec/sync.md#chats.
import { MAX_DELETION_LEAD } from "@vivim/client/internal/messages/circles/payload-reader.ts";
import { type ConversationState, STORES } from "@vivim/client/internal/messages/database.ts";
import { isConversation } from "@vivim/client/internal/messages/events/conversation.ts";
import { eraseHistory } from "@vivim/client/internal/messages/events/table.ts";
import { listMessages } from "@vivim/client/internal/messages/history.ts";
import { deleteHistory } from "@vivim/client/internal/messages/operations.ts";
import { findNewest } from "@vivim/client/internal/messages/tables/lineage.ts";
import { changeState, readState } from "@vivim/client/internal/messages/tables/marks.ts";
import { publish } from "../device/tabs.ts";
import { readConversations } from "../messages/conversations.ts";
import { getMessageDevice } from "../messages/device.ts";
import { clock } from "../node/clock.ts";
import { type Entry, getValue, listValues } from "./register.ts";
import { listEntries, readStatus, writeEntry } from "./replica.ts";

type Shared = Pick<ConversationState, "readOrder" | "deletedOrder" | "archivedOrder" | "timerS">;

/** An entry's name is a prefix and the conversation. */
const FIELDS = {
  readOrder: { document: "reads", prefix: "chat:" },
  deletedOrder: { document: "reads", prefix: "deleted:" },
  archivedOrder: { document: "chats", prefix: "archived:" },
  timerS: { document: "chats", prefix: "timer:" },
} as const;

/** A deletion looks among this many of the last messages for one that has left the outbox. */
const MAX_WAITING = 1_000;

const MAX_SKEW_MS = 5 * 60_000;

/** Hides a chat until its next message, or shows it again. */
export async function setArchived(conversation: string, isArchived: boolean): Promise<void> {
  const [last] = await listMessages(getMessageDevice(), conversation, 1);
  await write(conversation, "archivedOrder", isArchived ? Number(last?.sequence ?? 1n) : 0);
  await applyChats();
}

/** Sets after how many seconds the user's next messages in a chat expire. 0 keeps them. */
export async function setTimer(conversation: string, timerS: number): Promise<void> {
  await write(conversation, "timerS", timerS);
  await applyChats();
}

/** Erases a chat's messages so far on all of the user's devices, and in their archive. Those that wait are still sent. */
export async function deleteChat(conversation: string): Promise<void> {
  const messages = await listMessages(getMessageDevice(), conversation, MAX_WAITING);
  const { deletedOrder = 1 } = await readState(
    (await getMessageDevice().getDatabase()).transaction(STORES),
    conversation,
  );
  // Another operator may date a message far ahead, and a mark there would swallow all that is still to come.
  const latest = (clock.now() + MAX_SKEW_MS) * 1_000;
  const last = messages.findLast(({ isPending, sequence }) => !isPending && sequence <= latest);
  const through = Math.max(deletedOrder, Number(last?.sequence ?? 0n));
  await write(conversation, "deletedOrder", through);
  await deleteHistory(getMessageDevice(), conversation, through);
}

/** Makes pending edits of the read marks that the other devices need. Returns whether there were any. */
export async function saveReadMarks(): Promise<boolean> {
  const [conversations, shared, status] = await Promise.all([readConversations(), readShared(), readStatus()]);
  const isComplete = status.syncedMs !== undefined && status.locked === 0;
  let hasSaved = false;
  for (const { id, readOrder, readThrough, isUnread, isRequest } of conversations) {
    const known = shared.get(id)?.readOrder;
    // An answer tells the other devices as much as a mark below it, and costs no operation.
    const isNews = readOrder === readThrough && readOrder > (known ?? 0);
    // Without any mark, a new device would take the unread messages for history.
    const isNeeded = known === undefined && isUnread && !isRequest && isComplete;
    if (!isNews && !isNeeded) continue;
    await write(id, "readOrder", readThrough);
    hasSaved = true;
  }
  return hasSaved;
}

/** Takes over what the replica says of the chats. */
export function applyChats(): Promise<void> {
  // Otherwise an earlier reading could be applied after a later one.
  return navigator.locks.request("chats", async () => {
    const shared = await readShared();
    const reading = (await getMessageDevice().getDatabase()).transaction(STORES);
    const changed: [string, Shared][] = [];
    for (const [id, values] of shared) {
      if (Object.keys(findChange(await readState(reading, id), values)).length > 0) changed.push([id, values]);
    }
    if (changed.length === 0) return;
    await getMessageDevice().commit(async (transaction) => {
      for (const [id, values] of changed) {
        const { deletedOrder, ...change } = findChange(await readState(transaction, id), values);
        await changeState(transaction, id, () => change);
        if (deletedOrder) await eraseHistory(transaction, id, deletedOrder);
      }
    });
    publish("messagesChanged", null);
  });
}

function findChange(state: ConversationState, shared: Shared): ConversationState {
  const change: ConversationState = {};
  // Who has read on elsewhere has seen the late messages there.
  if ((shared.readOrder ?? -1) > (state.readOrder ?? -1))
    Object.assign(change, { readOrder: shared.readOrder, late: [] });
  if ((shared.deletedOrder ?? 0) > (state.deletedOrder ?? 0)) change.deletedOrder = shared.deletedOrder;
  for (const field of ["archivedOrder", "timerS"] as const) {
    if (shared[field] !== undefined && shared[field] !== state[field]) change[field] = shared[field];
  }
  return change;
}

function write(conversation: string, field: keyof Shared, value: number): Promise<void> {
  const { document, prefix } = FIELDS[field];
  return writeEntry(document, prefix + conversation, document === "reads" ? `${value}:0` : `${value}`);
}

/** Reads the entries by conversation. Those of a moved circle count for its successor, unless that has its own. */
async function readShared(): Promise<Map<string, Shared>> {
  const [reads, chats] = await Promise.all([listEntries("reads"), listEntries("chats")]);
  const reading = (await getMessageDevice().getDatabase()).transaction(STORES);
  const shared = new Map<string, Shared>();
  for (const field of Object.keys(FIELDS) as (keyof Shared)[]) {
    const { document, prefix } = FIELDS[field];
    for (const [name, entry] of document === "reads" ? reads : chats) {
      const named = name.slice(prefix.length);
      if (!name.startsWith(prefix) || !isConversation(named)) continue;
      const value = parse(document, field === "deletedOrder" ? withoutFutureMarks(entry) : entry);
      if (value === undefined) continue;
      const id = await findNewest(reading, named);
      const known = shared.get(id)?.[field];
      const wins = known === undefined || (document === "reads" ? value > known : id === named);
      if (wins) shared.set(id, { ...shared.get(id), [field]: value });
    }
  }
  return shared;
}

/** Otherwise a thief could delete what is still to come, long after the stolen key's removal. */
function withoutFutureMarks({ register, edit }: Entry): Entry {
  const live = register.live.filter((write) => (toNumber(write.value ?? "") ?? 0) <= write.clock + MAX_DELETION_LEAD);
  return { register: { ...register, live }, edit };
}

/** Of concurrent marks the highest holds. What is no number has no effect. */
function parse(document: string, entry: Entry): number | undefined {
  const values = document === "reads" ? listValues(entry) : [getValue(entry) ?? ""];
  const numbers = values.flatMap((value) => toNumber(value) ?? []);
  return numbers.length > 0 ? Math.max(...numbers) : undefined;
}

function toNumber(value: string): number | undefined {
  const digits = /^\d{1,18}(?=$|:)/.exec(value)?.[0];
  return digits === undefined ? undefined : Number(digits);
}

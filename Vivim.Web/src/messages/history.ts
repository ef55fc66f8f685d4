// Reads what this browser has decrypted. It calls no node.
import { requireSession } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { CircleKind, CircleRole, type Roster } from "../gen/vivim/v1/circle_pb.js";
import { GapState, MessageType, type ReceivedEvent } from "../gen/vivim/v1/message_pb.js";
import { MailboxStatus } from "../gen/vivim/v1/messaging_pb.js";
import { isChat } from "./circles/entry.ts";
import { listJoined, roleOf } from "./circles/roster.ts";
import {
  type CircleState,
  type ConversationState,
  type Database,
  type EventRow,
  type Reading,
  readRecord,
  Stage,
  STORES,
} from "./database.ts";
import { isKeyChange } from "./events/system-messages.ts";
import { decodeEvent } from "./events/table.ts";
import { type Message, viewDelivery, viewMessage } from "./events/view.ts";
import { commit, getDatabase } from "./store.ts";
import { listConfirmers } from "./tables/delivery.ts";
import { getGapState } from "./tables/gaps.ts";

/** A direct conversation or a named circle. A direct one has no roster before its first entry. */
export type Conversation = ConversationState & {
  id: string;
  roster: Roster | undefined;
  role: CircleRole;
  isRequest: boolean;
  last: Message | undefined;
  isUnread: boolean;
};

/** The feed and the search look at this many private posts. */
const MAX_POSTS = 500;

/** A call is looked for among this many of a conversation's last messages. */
const CALL_SEARCH_DEPTH = 50;

/** Lists a conversation's last messages, oldest first. Its cost does not depend on how many there are before. */
export async function listMessages(conversation: string, limit: number, before?: bigint): Promise<Message[]> {
  const database = await getDatabase();
  const rows: EventRow[] = [];
  const range = IDBKeyRange.bound([conversation], [conversation, Number(before ?? Infinity)], false, true);
  for await (const { value } of database.transaction("events").store.index("message").iterate(range, "prev")) {
    if (!isExpired(value) && rows.push(value) === limit) break;
  }
  return view(database, rows.reverse());
}

/** Finds a message by its id. */
export async function findMessage(id: string): Promise<Message | undefined> {
  const database = await getDatabase();
  const row = await database.get("events", id);
  return row && !isExpired(row) ? (await view(database, [row]))[0] : undefined;
}

/** Lists the calls among a conversation's last messages that have begun after a time, oldest first. */
export async function listCalls({ id, last }: Conversation, afterMs = 0): Promise<Message[]> {
  const isRecent = ({ sequence }: Message) => sequence / 1_000n > afterMs;
  if (!last || !isRecent(last)) return [];
  return (await listMessages(id, CALL_SEARCH_DEPTH)).filter((message) => message.call && isRecent(message));
}

/** Lists the changes of a message that this device has read in its conversation's log, in the log's order. */
export async function listLoggedChanges({ id, conversation }: Message): Promise<ReceivedEvent[]> {
  const rows = await (await getDatabase()).getAllFromIndex("events", "target", id);
  if (rows.length === 0) return [];
  // This device stores its own entry when the home has taken it, and reads what has come before only then.
  const cursor = Math.max(...(await listCircles(conversation)).map((circle) => Number(circle.cursor)));
  return rows
    .filter(({ record, stage }) => stage === Stage.delivered && record.conversation === conversation)
    .map(({ record }) => record)
    .filter(({ sequence }) => sequence <= cursor)
    .sort((a, b) => Number(a.sequence - b.sequence));
}

/** Lists the latest posts for friends and circles, newest first. */
export async function listPosts(): Promise<Message[]> {
  const database = await getDatabase();
  const circles = await database.getAll("circles");
  const hidden = new Set(circles.filter(({ status }) => status > MailboxStatus.ACTIVE).map((one) => one.conversation));
  const rows: EventRow[] = [];
  for await (const { value } of database.transaction("events").store.index("post").iterate(null, "prev")) {
    if (!isExpired(value) && !hidden.has(value.record.conversation) && rows.push(value) === MAX_POSTS) break;
  }
  return (await view(database, rows)).filter(({ isDeleted }) => !isDeleted);
}

/** Lists the conversations that are not hidden, the latest first. */
export async function listConversations(): Promise<Conversation[]> {
  const database = await getDatabase();
  const self = requireSession().did;
  const known = (await database.getAll("circles")).filter(({ roster }) => isChat(roster?.terms?.kind));
  const conversations: Conversation[] = [];
  // Two people at different operators have two circles.
  for (const [id, circles] of Map.groupBy(known, ({ conversation }) => conversation)) {
    const status = Math.max(...circles.map((circle) => circle.status));
    if (status === MailboxStatus.HIDDEN) continue;
    const roster = circles[0]?.roster;
    const role = roleOf(roster, self);
    const [last, state] = await Promise.all([findLast(database, id), database.get("conversations", id)]);
    const isWritten = last?.type !== MessageType.SYSTEM || last.gap !== GapState.UNSPECIFIED;
    const isNews = last !== undefined && last.sender !== self && (isWritten || role === CircleRole.INVITED);
    const isUnread = isNews && last.sequence > (state?.readOrder ?? 0);
    const isRequest = role === CircleRole.INVITED || (status === MailboxStatus.REQUEST && !roster?.terms?.name);
    conversations.push({ ...state, id, roster, role, isRequest, last, isUnread });
  }
  return conversations.sort((a, b) => Number((b.last?.sequence ?? 0n) - (a.last?.sequence ?? 0n)));
}

/** Lists the members of a conversation, or nobody if the user has hidden it. */
export async function listMembers(conversation: string): Promise<string[]> {
  const circles = await listCircles(conversation);
  const roster = circles[0]?.roster;
  return roster && circles.every(({ status }) => status !== MailboxStatus.HIDDEN) ? listJoined(roster) : [];
}

/** Whether an archive has segments that none of this browser's keys has opened. */
export async function hasLockedArchive(): Promise<boolean> {
  const database = await getDatabase();
  // A synchronisation has yet to try those.
  if ((await readRecord(database, "installation"))?.hasNewKeys) return false;
  const circles = await database.getAll("circles");
  return circles.some(({ roster, hasLockedEntries }) => roster?.terms?.kind === CircleKind.ARCHIVE && hasLockedEntries);
}

/** Forgets a long absence, of which the user has been told. */
export async function dismissAbsence(): Promise<void> {
  await commit((transaction) => transaction.objectStore("records").delete("absence"));
  publish("messagesChanged", null);
}

/** Changes what this browser remembers of a conversation. */
export async function updateConversation(id: string, change: ConversationState): Promise<void> {
  await commit(async (transaction) => {
    const store = transaction.objectStore("conversations");
    await store.put({ ...(await store.get(id)), ...change }, id);
  });
  publish("messagesChanged", null);
}

/** A change of key shows in many conversations at once, and must not hide what was last said in each. */
async function findLast(database: Database, conversation: string): Promise<Message | undefined> {
  const range = IDBKeyRange.bound([conversation], [conversation, Infinity]);
  for await (const { value } of database.transaction("events").store.index("message").iterate(range, "prev")) {
    const { action } = decodeEvent(value.record);
    if (isExpired(value) || (action.case === "message" && isKeyChange(action.value))) continue;
    return (await view(database, [value]))[0];
  }
  return undefined;
}

async function listCircles(conversation: string): Promise<CircleState[]> {
  return (await (await getDatabase()).getAll("circles")).filter((circle) => circle.conversation === conversation);
}

function isExpired({ expiry }: EventRow): boolean {
  return expiry !== undefined && expiry <= Date.now();
}

async function view(database: Database, rows: EventRow[]): Promise<Message[]> {
  const reading = database.transaction(STORES);
  const messages = await Promise.all(rows.map((row) => viewOne(reading, row)));
  return messages.filter((message) => message !== undefined);
}

async function viewOne(reading: Reading, row: EventRow): Promise<Message | undefined> {
  const { id } = row.record;
  const message = viewMessage(row, await reading.objectStore("events").index("target").getAll(id));
  if (message?.type === MessageType.SYSTEM) {
    message.gap = getGapState(await reading.objectStore("gaps").get(id));
  } else if (message?.sender === requireSession().did) {
    const failure = await reading.objectStore("failures").get(id);
    message.delivery = viewDelivery(row, await listConfirmers(reading, id), failure);
  }
  return message;
}

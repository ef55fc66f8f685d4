// Reads what this device has decrypted. It calls no node.
import { CircleKind, CircleRole, type Roster } from "../gen/vivim/v1/circle_pb.js";
import { type MessageEvent, MessageType, type ReceivedEvent, type SocialMessage } from "../gen/vivim/v1/message_pb.js";
import { MailboxStatus } from "../gen/vivim/v1/messaging_pb.js";
import { type Preference, PreferenceKind } from "../gen/vivim/v1/social_pb.js";
import { isDid } from "../protocol/did.ts";
import { KeyRange } from "../storage/ranges.ts";
import { isChat } from "./circles/entry.ts";
import { listJoined, roleOf, without } from "./circles/roster.ts";
import {
  type CircleState,
  type ConversationState,
  type Database,
  type EventRow,
  type PreviewRow,
  type Reading,
  readRecord,
  Stage,
  STORES,
} from "./database.ts";
import type { MessageDevice } from "./device.ts";
import { ofFriends } from "./events/conversation.ts";
import { mayAnswerIn } from "./events/readers.ts";
import { isKeyChange, isWritten } from "./events/system-messages.ts";
import { decodeEvent, getStageRange, isExpired } from "./events/table.ts";
import { type Message, viewDelivery, viewMessage } from "./events/view.ts";
import { completeMerge } from "./healing/roster-merge.ts";
import { listConfirmers } from "./tables/delivery.ts";
import { getGapState } from "./tables/gaps.ts";
import { listLineage } from "./tables/lineage.ts";
import { changeState, readState } from "./tables/marks.ts";
import { joinChanges, listPreview } from "./tables/preview.ts";
import { findUnread } from "./unread.ts";

/** What the user has chosen for a conversation, which need not have begun. */
export type ChatSettings = ConversationState & { isMuted: boolean; isBlocked: boolean };

/** A direct conversation or a named circle. A direct one has no roster before its first entry. */
export type Conversation = ChatSettings & {
  id: string;
  roster: Roster | undefined;
  role: CircleRole;
  isRequest: boolean;
  last: Message | undefined;
  /** As `last`, without the lines that tell of a change. */
  lastWritten: Message | undefined;
  isUnread: boolean;
  /** It is exact up to `MAX_COUNTED`. */
  unreadCount: number;
  /** The read mark, or the user's last answer if that is further. */
  readThrough: number;
  /** No message has come since the user has archived it. */
  isArchived: boolean;
  /** No message has come since the user has deleted it. */
  isDeleted: boolean;
  /** The conversations that a circle was before its owner moved it. */
  formerIds: string[];
  /** Who is still in the roster only because its home has lost their removal, or their leaving. */
  excluded: string[];
  /** The user has left, and the home has not yet learned of it. The roster already lacks them. */
  isLeaving: boolean;
  /** The home has lost that the user is in the circle, so that they can neither read nor write. */
  isShutOut: boolean;
  /** The user owns the circle, whether or not its home has lost that. */
  isOwner: boolean;
};

/** Counting a conversation's unread messages ends here. */
export const MAX_COUNTED = 100;

/** The feed and the search look at this many private posts. */
const MAX_POSTS = 500;

/** A call is looked for among this many of a conversation's last messages. */
const CALL_SEARCH_DEPTH = 50;

/** Lists a conversation's last messages, oldest first. Its cost does not depend on how many there are before. */
export function listMessages(
  device: MessageDevice,
  conversation: string,
  limit: number,
  before?: bigint,
): Promise<Message[]> {
  return listLast(device, conversation, limit, () => true, before);
}

/** Lists a conversation's first messages from a sequence on, oldest first. */
export async function listMessagesFrom(
  device: MessageDevice,
  conversation: string,
  from: bigint,
  limit: number,
): Promise<Message[]> {
  const database = await device.getDatabase();
  const reading = database.transaction(STORES);
  const lineage = await listLineage(reading, conversation);
  const rows = new Map<string, EventRow>();
  for (const row of await listPreview(reading)) {
    if (lineage.includes(row.record.conversation) && row.record.sequence >= from) rows.set(row.record.id, row);
  }
  for (const one of lineage) {
    let count = 0;
    const range = KeyRange.bound([one, Number(from)], [one, Infinity]);
    for await (const { value } of reading.objectStore("events").index("message").iterate(range)) {
      if (isExpired(device.clock, value)) continue;
      rows.set(value.record.id, value);
      if (++count === limit) break;
    }
  }
  const sorted = [...rows.values()].sort((a, b) => Number(a.record.sequence - b.record.sequence));
  return view(device, database, sorted.slice(0, limit));
}

/** As `listMessages`, for what is passed on. It refuses while unread entries may lie between them, or delete them. */
export async function listCompleteMessages(
  device: MessageDevice,
  conversation: string,
  limit: number,
  before?: bigint,
): Promise<Message[]> {
  if (await readRecord(await device.getDatabase(), "preview")) {
    throw new Error("Older messages are still loading. Try again when they are here.");
  }
  return listMessages(device, conversation, limit, before);
}

/** Lists the messages and private posts that wait in the outbox or have failed there, oldest first. */
export async function listUnsent(device: MessageDevice): Promise<Message[]> {
  const database = await device.getDatabase();
  const rows = await database.getAllFromIndex("events", "open", getStageRange(Stage.outbox));
  return view(
    device,
    database,
    rows.filter((row) => row.message && !isExpired(device.clock, row)),
  );
}

/** Finds a message by its id. */
export async function findMessage(device: MessageDevice, id: string): Promise<Message | undefined> {
  const database = await device.getDatabase();
  const row = await findRow(database.transaction(STORES), id);
  return row && !isExpired(device.clock, row) ? (await view(device, database, [row]))[0] : undefined;
}

/** Whether one of the user's posts for friends has left while they had none, so that nobody else can ever read it. */
export async function hasNoReaders(device: MessageDevice, id: string): Promise<boolean> {
  const record = (await (await device.getDatabase()).get("events", id))?.record;
  return record?.conversation === ofFriends(device.did) && record.readers?.length === 0;
}

/** Lists the event of a message and those of its edits, oldest first. It is empty if nobody has written it. */
export async function listVersions(device: MessageDevice, message: Message): Promise<MessageEvent[]> {
  const reading = (await device.getDatabase()).transaction(STORES);
  const row = await findRow(reading, message.id);
  if (!row || message.isDeleted || message.call || message.type === MessageType.SYSTEM) return [];
  const lineage = await listLineage(reading, row.record.conversation);
  const changes = await listChanges(reading, row);
  if (!changes) return [];
  const edits = (message.poll ? [] : changes)
    .filter(({ record }) => lineage.includes(record.conversation))
    .sort((a, b) => Number(a.record.sequence - b.record.sequence))
    .map(({ record }) => decodeEvent(record))
    .filter(({ action, sender }) => action.case === "edit" && sender === message.sender);
  return [decodeEvent(row.record), ...edits];
}

/** Lists the calls among a conversation's last messages that have begun after a time, oldest first. */
export async function listCalls(device: MessageDevice, { id, last }: Conversation, afterMs = 0): Promise<Message[]> {
  const isRecent = ({ sequence }: Message) => sequence / 1_000n > afterMs;
  if (!last || !isRecent(last)) return [];
  return (await listMessages(device, id, CALL_SEARCH_DEPTH)).filter((message) => message.call && isRecent(message));
}

/** Lists the changes of a message that this device has read in its conversation's log, in the log's order. */
export async function listLoggedChanges(
  device: MessageDevice,
  { id, conversation }: Message,
): Promise<ReceivedEvent[]> {
  const rows = await (await device.getDatabase()).getAllFromIndex("events", "target", id);
  if (rows.length === 0) return [];
  // This device stores its own entry when the home has taken it, and reads what has come before only then.
  const circles = await listCircles(device, conversation);
  const isRead = ({ conversation: own, sequence }: ReceivedEvent) =>
    circles.some(
      (one) => one.conversation === own && (sequence <= one.cursor || sequence <= (one.rereadThrough ?? 0n)),
    );
  return rows
    .filter(({ record, stage }) => stage === Stage.delivered && isRead(record))
    .map(({ record }) => record)
    .sort((a, b) => Number(a.sequence - b.sequence));
}

/** Lists the latest posts for friends and circles, newest first. */
export async function listPosts(device: MessageDevice): Promise<Message[]> {
  const database = await device.getDatabase();
  const hidden = await listUnaccepted(database);
  const rows: EventRow[] = [];
  for await (const { value } of database.transaction("events").store.index("post").iterate(null, "prev")) {
    if (!isExpired(device.clock, value) && !hidden.has(value.record.conversation) && rows.push(value) === MAX_POSTS)
      break;
  }
  return (await view(device, database, rows)).filter(({ isDeleted }) => !isDeleted);
}

/** Lists the replies in some posts' threads, oldest first. For a post to friends, they include direct messages. */
export async function listReplies(device: MessageDevice, posts: string[]): Promise<Message[]> {
  const database = await device.getDatabase();
  const reading = database.transaction(STORES);
  const rows = (await Promise.all(posts.map((id) => listThread(device, reading, id)))).flat();
  if (rows.length === 0) return [];
  const unaccepted = await listUnaccepted(database);
  // Only a post's readers can answer it, so a former friend's reply is no stranger's request.
  const isShown = ({ record: { conversation } }: EventRow) =>
    !unaccepted.has(conversation) || (isDid(conversation) && unaccepted.get(conversation) === MailboxStatus.REQUEST);
  const shown = rows.filter((row) => !isExpired(device.clock, row) && isShown(row));
  const replies = await view(device, database, shown);
  return replies.filter(({ isDeleted }) => !isDeleted).sort((a, b) => Number(a.sequence - b.sequence));
}

/** Lists the conversations that are not hidden, the latest first. */
export async function listConversations(device: MessageDevice): Promise<Conversation[]> {
  const database = await device.getDatabase();
  const known = (await database.getAll("circles")).filter(
    ({ roster, successor }) => isChat(roster?.terms?.kind) && !successor,
  );
  const preferences = (await readRecord(database, "preferences")) ?? [];
  // Two people at different operators have two circles.
  const described = [...Map.groupBy(known, ({ conversation }) => conversation).values()].flatMap((circles) => {
    const status = Math.max(...circles.map((circle) => circle.status));
    return circles[0] && status !== MailboxStatus.HIDDEN
      ? [describe(device, database, circles[0], status, preferences)]
      : [];
  });
  // All at once, since each takes many trips to the database. The mailbox hides a blocked one from the next synchronisation on.
  const conversations: Conversation[] = [];
  for (const one of await Promise.all(described)) {
    if (!one.isBlocked && (one.isDeleted || !(await asksNothing(device, one)))) conversations.push(one);
  }
  // A first message to a person has no circle until it leaves.
  const begun = new Set(known.map(({ conversation }) => conversation));
  for (const id of new Set((await listUnsent(device)).map(({ conversation }) => conversation)).difference(begun)) {
    if (!isDid(id)) continue;
    const conversation = await describe(device, database, { conversation: id }, MailboxStatus.ACTIVE, preferences);
    if (!conversation.isBlocked) conversations.push({ ...conversation, role: CircleRole.MEMBER });
  }
  return conversations.sort((a, b) => Number((b.last?.sequence ?? 0n) - (a.last?.sequence ?? 0n)));
}

/** Whether the title and the bar count a conversation. */
export function isCountedUnread({ isUnread, isMuted, isArchived }: Conversation): boolean {
  return isUnread && !isMuted && !isArchived;
}

/** Reads what the user has chosen for a conversation. Mutes and blocks come from the copy of the preferences. */
export async function readSettings(device: MessageDevice, conversation: string): Promise<ChatSettings> {
  const database = await device.getDatabase();
  const preferences = (await readRecord(database, "preferences")) ?? [];
  const reading = database.transaction(STORES);
  return toSettings(await readState(reading, conversation), await listLineage(reading, conversation), preferences);
}

/** Lists the members of a conversation, or nobody if the user has hidden it or is cut off from it. */
export async function listMembers(device: MessageDevice, conversation: string): Promise<string[]> {
  const circles = (await listCircles(device, conversation)).filter(({ successor }) => !successor);
  const { roster, merge, isLeaving, isShutOut } = circles[0] ?? {};
  if (!roster || isLeaving || isShutOut || circles.some(({ status }) => status === MailboxStatus.HIDDEN)) return [];
  return listJoined(without(roster, merge?.excluded ?? []));
}

/** Whether an archive has segments that none of this device's keys has opened. */
export async function hasLockedArchive(device: MessageDevice): Promise<boolean> {
  const database = await device.getDatabase();
  // A synchronisation has yet to try those.
  if ((await readRecord(database, "installation"))?.hasNewKeys) return false;
  const circles = await database.getAll("circles");
  return circles.some(({ roster, hasLockedEntries }) => roster?.terms?.kind === CircleKind.ARCHIVE && hasLockedEntries);
}

/** Forgets a long absence, of which the user has been told. */
export async function dismissAbsence(device: MessageDevice): Promise<void> {
  await device.commit((transaction) => transaction.objectStore("records").delete("absence"));
  device.host.publish("messagesChanged", null);
}

/** Changes what this device remembers of a conversation. */
export async function updateConversation(device: MessageDevice, id: string, change: ConversationState): Promise<void> {
  await device.commit((transaction) => changeState(transaction, id, () => change));
  device.host.publish("messagesChanged", null);
}

/** Notes that the user has seen some unread messages, and has passed all before them. */
export async function markRead(
  device: MessageDevice,
  id: string,
  seen: Pick<Message, "id" | "sequence">[],
): Promise<void> {
  const order = seen.reduce((last, { sequence }) => Math.max(last, Number(sequence)), 0);
  await device.commit((transaction) =>
    changeState(transaction, id, ({ readOrder, historyOrder, seenOrder = 0, late = [] }) => ({
      readOrder: Math.max(readOrder ?? historyOrder ?? 0, order),
      seenOrder: Math.max(seenOrder, order),
      late: late.filter((one) => !seen.some((message) => message.id === one)),
    })),
  );
  device.host.publish("messagesChanged", null);
}

/** Lists the conversations that are requests or hidden, with their statuses. */
export async function listUnaccepted(database: Database): Promise<Map<string, MailboxStatus>> {
  const circles = (await database.getAll("circles")).filter(({ status }) => status > MailboxStatus.ACTIVE);
  return new Map(circles.sort((a, b) => a.status - b.status).map((one) => [one.conversation, one.status]));
}

/** Whether a direct request has only answers to the user's posts for friends, as a former friend's may. */
async function asksNothing(device: MessageDevice, { id, isRequest, last }: Conversation): Promise<boolean> {
  if (!isRequest || !isDid(id) || (last && !last.threadId)) return false;
  const database = await device.getDatabase();
  for (const { threadId } of (await listMessages(device, id, MAX_COUNTED)).filter((one) => !isKeyChange(one))) {
    const post = threadId && (await database.get("events", threadId))?.record;
    if (!post || post.conversation !== ofFriends(device.did) || !mayAnswerIn(post, id, device.did)) return false;
  }
  return true;
}

async function listThread(device: MessageDevice, reading: Reading, id: string): Promise<EventRow[]> {
  const events = reading.objectStore("events");
  const rows = await events.index("thread").getAll(id);
  const post = rows.length > 0 && (await events.get(id))?.record;
  if (!post) return [];
  const lineage = await listLineage(reading, post.conversation);
  const self = device.did;
  return rows.filter(
    ({ record: { conversation } }) => lineage.includes(conversation) || mayAnswerIn(post, conversation, self),
  );
}

function toSettings(state: ConversationState, lineage: string[], preferences: Preference[]): ChatSettings {
  const isSet = (wanted: PreferenceKind) =>
    preferences.some(({ kind, name, value }) => kind === wanted && value !== "" && lineage.includes(name));
  return { ...state, isMuted: isSet(PreferenceKind.PUSH), isBlocked: isSet(PreferenceKind.BLOCK) };
}

async function describe(
  device: MessageDevice,
  database: Database,
  circle: Partial<CircleState> & { conversation: string },
  status: MailboxStatus,
  preferences: Preference[],
): Promise<Conversation> {
  const self = device.did;
  const { conversation: id, merge, isLeaving = false, isShutOut = false } = circle;
  const roster = circle.roster && isLeaving ? without(circle.roster, [self]) : circle.roster;
  const role = roleOf(roster, self);
  const isInvited = role === CircleRole.INVITED;
  // A change of key shows in many conversations at once, and must not hide what was last said in each.
  const last = await findLast(device, id, (message) => !isKeyChange(message));
  const lastWritten = !last || isWritten(last) ? last : await findLast(device, id, isWritten);
  // The unread come second, or a message that arrives in between would be the last one and seem read.
  const reading = database.transaction(STORES);
  const [state, lineage] = await Promise.all([readState(reading, id), listLineage(reading, id)]);
  const { rows, readThrough } = await findUnread(device, reading, id, state, { limit: MAX_COUNTED, isInvited });
  const newsOrder = Number((isInvited ? last : lastWritten)?.sequence ?? 0n);
  const isQuietSince = (mark = 0) => mark > 0 && newsOrder <= mark;
  return {
    ...toSettings(state, lineage, preferences),
    id,
    roster,
    role,
    last,
    lastWritten,
    formerIds: lineage.slice(1),
    isLeaving,
    isShutOut,
    excluded: merge?.excluded ?? [],
    isOwner: !isLeaving && roleOf(roster && completeMerge(roster, { merge }), self) === CircleRole.OWNER,
    isRequest: isInvited || (status === MailboxStatus.REQUEST && !roster?.terms?.name),
    isUnread: rows.length > 0,
    unreadCount: rows.length,
    readThrough,
    isArchived: isQuietSince(state.archivedOrder),
    isDeleted: isQuietSince(state.deletedOrder),
  };
}

/** Finds the last of a conversation's messages that is wanted. */
export async function findLast(
  device: MessageDevice,
  conversation: string,
  isWanted: (message: SocialMessage) => boolean,
): Promise<Message | undefined> {
  const [last] = await listLast(device, conversation, 1, ({ record }) => {
    const { action } = decodeEvent(record);
    return action.case === "message" && isWanted(action.value);
  });
  return last;
}

async function listLast(
  device: MessageDevice,
  conversation: string,
  limit: number,
  isWanted: (row: EventRow) => boolean,
  before?: bigint,
): Promise<Message[]> {
  const database = await device.getDatabase();
  const reading = database.transaction(STORES);
  const rows: EventRow[] = [];
  const [lineage, preview] = await Promise.all([listLineage(reading, conversation), listPreview(reading)]);
  const { deletedOrder = 0 } = preview.length > 0 ? await readState(reading, conversation) : {};
  for (const one of lineage) {
    const end = rows.length + limit;
    const range = KeyRange.bound([one], [one, Number(before ?? Infinity)], false, true);
    for await (const { value } of reading.objectStore("events").index("message").iterate(range, "prev")) {
      if (!isExpired(device.clock, value) && isWanted(value) && rows.push(value) === end) break;
    }
  }
  const stored = new Set(rows.map(({ record }) => record.id));
  for (const row of preview) {
    const { id, conversation: own, sequence } = row.record;
    const isInRange = sequence > deletedOrder && sequence < (before ?? Infinity);
    if (lineage.includes(own) && isInRange && !stored.has(id) && isWanted(row)) rows.push(row);
  }
  rows.sort((a, b) => Number(b.record.sequence - a.record.sequence));
  return view(device, database, rows.slice(0, limit).reverse());
}

/** Lists the circles of a conversation's whole history. */
export async function listCircles(device: MessageDevice, conversation: string): Promise<CircleState[]> {
  const reading = (await device.getDatabase()).transaction(STORES);
  const lineage = await listLineage(reading, conversation);
  return (await reading.objectStore("circles").getAll()).filter((circle) => lineage.includes(circle.conversation));
}

async function findRow(reading: Reading, id: string): Promise<EventRow | PreviewRow | undefined> {
  const stored = await reading.objectStore("events").get(id);
  return stored ?? (await listPreview(reading)).find(({ record }) => record.id === id);
}

/** Returns undefined for a previewed message that is deleted. */
async function listChanges(reading: Reading, row: EventRow | PreviewRow): Promise<EventRow[] | undefined> {
  const stored = await reading.objectStore("events").index("target").getAll(row.record.id);
  return "changes" in row ? joinChanges(row, stored) : stored;
}

async function view(device: MessageDevice, database: Database, rows: EventRow[]): Promise<Message[]> {
  const reading = database.transaction(STORES);
  const lineages = new Map<string, string[]>();
  for (const one of new Set(rows.map(({ record }) => record.conversation)))
    lineages.set(one, await listLineage(reading, one));
  const messages = await Promise.all(
    rows.map((row) => viewOne(device, reading, row, lineages.get(row.record.conversation) ?? [])),
  );
  return messages.filter((message) => message !== undefined);
}

async function viewOne(
  device: MessageDevice,
  reading: Reading,
  row: EventRow | PreviewRow,
  lineage: string[],
): Promise<Message | undefined> {
  const { id } = row.record;
  const changes = await listChanges(reading, row);
  const message = changes && viewMessage(row, changes, lineage, device.did);
  if (message?.type === MessageType.SYSTEM) {
    message.gap = getGapState(await reading.objectStore("gaps").get(id));
  } else if (message?.sender === device.did) {
    const failure = await reading.objectStore("failures").get(id);
    message.delivery = viewDelivery(row, await listConfirmers(reading, id), failure);
  }
  return message;
}

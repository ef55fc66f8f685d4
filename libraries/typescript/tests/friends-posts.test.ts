// The notifications of posts for friends, and what stays of their answers after a friendship.
import { deepEqual, equal } from "node:assert/strict";
import { test } from "node:test";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { CircleKind, CircleRole } from "../src/gen/vivim/v1/circle_pb.js";
import { type MessageEventSchema, MessageType, type ReceivedEvent } from "../src/gen/vivim/v1/message_pb.js";
import { MailboxStatus } from "../src/gen/vivim/v1/messaging_pb.js";
import { NotificationKind } from "../src/gen/vivim/v1/social_pb.js";
import { Session } from "../src/messages/circles/session.ts";
import { setStatus } from "../src/messages/circles/statuses.ts";
import { ofFriends } from "../src/messages/events/conversation.ts";
import { receiveEvent } from "../src/messages/events/intake.ts";
import { encodeReaders } from "../src/messages/events/readers.ts";
import { decodeEvent } from "../src/messages/events/table.ts";
import { hasNoReaders, listConversations, listPosts, listReplies } from "../src/messages/history.ts";
import { listNotifications, markNotificationsRead } from "../src/messages/notifications.ts";
import { device } from "./support/device.ts";
import { createId, createPerson, createRecord, createRoster, say } from "./support/messages.ts";

type Action = MessageInitShape<typeof MessageEventSchema>["action"];

const SELF = device.did;
const session = await Session.begin(device);
let sequence = 0n;

async function add(sender: string, action: Action, place: Partial<ReceivedEvent>): Promise<string> {
  const record = createRecord({ sender, action }, { ...place, sequence: (sequence += 1_000n) });
  receiveEvent(session, record, decodeEvent(record));
  await session.staging.commit();
  return record.id;
}

function post(author: string, text: string, readers?: string[]): Promise<string> {
  const value = { type: MessageType.TEXT, isPost: true, content: { text } };
  const place = { conversation: ofFriends(author), readers: readers && encodeReaders(readers) };
  return add(author, { case: "message", value }, place);
}

async function createFriend() {
  const did = createPerson();
  const circle = await session.getCircle(createId());
  circle.state.roster = createRoster(CircleKind.DIRECT, [did, CircleRole.MEMBER], [SELF, CircleRole.MEMBER]);
  circle.state.roster.terms!.peer = SELF;
  circle.state.status = MailboxStatus.ACTIVE;
  await session.save(circle);
  const send = (action: Action) => add(did, action, { conversation: did });
  return {
    did,
    send,
    react: (target: string, emoji: string) => send({ case: "react", value: { target, emoji } }),
    reply: (id: string, text: string) =>
      send({ case: "message", value: { type: MessageType.TEXT, replyTo: id, threadId: id, content: { text } } }),
    findChat: async () => (await listConversations(device)).find(({ id }) => id === did),
    async listNews(): Promise<string[]> {
      const all = await listNotifications(device, await listConversations(device), await listPosts(device));
      return all
        .filter(({ actor }) => actor === did)
        .map(({ kind, emoji = "", isRead }) => `${NotificationKind[kind]}${emoji}${isRead ? " read" : ""}`);
    },
  };
}

const listTexts = async (id: string) => (await listReplies(device, [id])).map(({ content }) => content.text);

test("a mention notifies once, and goes with the edit that drops it", async () => {
  const friend = await createFriend();
  await post(friend.did, `Hello @${createPerson()}`);
  const target = await post(friend.did, `Hello @${SELF}`);
  await friend.reply(await post(SELF, `Note to @${SELF}`, [friend.did]), `Yes, @${SELF}`);
  deepEqual(await friend.listNews(), ["REPLY", "MENTION"]);

  await add(friend.did, { case: "edit", value: { target, text: "Hello" } }, { conversation: ofFriends(friend.did) });
  deepEqual(await friend.listNews(), ["REPLY"]);
});

test("a reader's present reaction notifies, and nobody else's", async () => {
  const [friend, stranger] = [await createFriend(), await createFriend()];
  const id = await post(SELF, "A new bowl", [friend.did]);
  await stranger.react(id, "👎");
  await markNotificationsRead(device, [await friend.react(id, "👍")]);
  deepEqual([await friend.listNews(), await stranger.listNews()], [["REACTION👍 read"], []]);

  await friend.react(id, "🎉");
  deepEqual(await friend.listNews(), ["REACTION🎉"]);
  await friend.react(id, "");
  deepEqual(await friend.listNews(), []);
});

test("a former friend's answers stay with the post, and only a message of their own is a request", async () => {
  const [replier, reactor] = [await createFriend(), await createFriend()];
  const id = await post(SELF, "Who comes along?", [replier.did, reactor.did]);
  await replier.reply(id, "I do");
  await reactor.react(id, "👍");
  for (const { did } of [replier, reactor]) await setStatus(session, did, MailboxStatus.REQUEST);

  deepEqual(await listTexts(id), ["I do"]);
  deepEqual([await replier.findChat(), await reactor.findChat()], [undefined, undefined]);
  deepEqual([await replier.listNews(), await reactor.listNews()], [[], []]);

  await replier.send(say("Why did you do that?"));
  await replier.reply(id, "Or not");
  equal((await replier.findChat())?.isRequest, true);
  await setStatus(session, replier.did, MailboxStatus.HIDDEN);
  deepEqual(await listTexts(id), []);
});

test("the reply of somebody who was no reader stays a request", async () => {
  const stranger = await createFriend();
  await setStatus(session, stranger.did, MailboxStatus.REQUEST);
  const id = await post(SELF, "For friends", [createPerson()]);
  await stranger.reply(id, "Me too");

  deepEqual(await listTexts(id), []);
  equal((await stranger.findChat())?.isRequest, true);
});

test("a post has no readers only if it says so", async () => {
  const ids = [await post(SELF, "None", []), await post(SELF, "One", [createPerson()]), await post(SELF, "Unlisted")];
  deepEqual(await Promise.all(ids.map((id) => hasNoReaders(device, id))), [true, false, false]);
});

// The rules of docs/spec/delivery.md that need no store.
import { extendReceipts } from "@vivim/client/internal/messages/notices/receipt-writer.ts";
import { deepEqual, doesNotThrow, equal, ok, throws } from "node:assert/strict";
import { test } from "node:test";
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { EMPTY } from "@vivim/client/internal/messages/bytes.ts";
import { followGrants, hasGrantedKey } from "@vivim/client/internal/messages/circles/granted-keys.ts";
import { hasStaleLeaf } from "@vivim/client/internal/messages/circles/group-upkeep.ts";
import { LocalCircle } from "@vivim/client/internal/messages/circles/local-circle.ts";
import { type Database, Stage } from "@vivim/client/internal/messages/database.ts";
import { ofCircle, ofFriends } from "@vivim/client/internal/messages/events/conversation.ts";
import {
  countReaders,
  encodeReaders,
  isMeantFor,
  nameReaders,
} from "@vivim/client/internal/messages/events/readers.ts";
import { MAX_SEQUENCE, validateEvent } from "@vivim/client/internal/messages/events/rules.ts";
import { viewDelivery, viewMessage } from "@vivim/client/internal/messages/events/view.ts";
import { type Answer, batchAnswers } from "@vivim/client/internal/messages/notices/answers.ts";
import { validateNotice } from "@vivim/client/internal/messages/notices/limits.ts";
import { hasReceipts } from "@vivim/client/internal/messages/notices/receipts.ts";
import { Invalid, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import {
  CircleKind,
  CircleRole,
  EntryBodySchema,
  EntryPayloadSchema,
  SignedEntrySchema,
} from "@vivim/client/protos/circle_pb.js";
import { GapState, MessageEventSchema, MessageType, NoticeSchema } from "@vivim/client/protos/message_pb.js";
import {
  createId,
  createPerson,
  createRecord,
  createRoster,
  say,
} from "../../../libraries/typescript/tests/support/messages.ts";
import { describeDelivery, describeGap } from "../src/chat/conversation/describe.ts";

const [ANN, BEN, CLEO, EVE] = [createPerson(), createPerson(), createPerson(), createPerson()];
const DAY_MS = 86_400_000;
const LUNCH = createRoster(
  CircleKind.INVITE,
  [ANN, CircleRole.OWNER],
  [BEN, CircleRole.MEMBER],
  [CLEO, CircleRole.INVITED],
);

/** Ann's event in the circle, as a device of `self` records it. */
function recordInLunch(self: string, action = say("Soup?")) {
  const readers = nameReaders(create(MessageEventSchema, { sender: ANN, action }), LUNCH, self);
  return createRecord({ sender: ANN, action }, { conversation: ofCircle(LUNCH.circle), ...readers });
}

test("outside a friends' post's own log, only its readers' reactions count", () => {
  const readers = encodeReaders([BEN]);
  const record = createRecord({ sender: ANN, action: say("News") }, { conversation: ofFriends(ANN), readers });
  const react = { case: "react", value: { target: record.id, emoji: "👍" } } as const;
  const edit = { case: "edit", value: { target: record.id, text: "Other news" } } as const;
  const changes = [
    createRecord({ sender: BEN, action: react }, { conversation: BEN }),
    createRecord({ sender: EVE, action: react }, { conversation: EVE }),
    createRecord({ sender: CLEO, action: react }, { conversation: ofCircle(LUNCH.circle) }),
    createRecord({ sender: ANN, action: edit }, { conversation: BEN }),
  ].map((change) => ({ record: change, stage: Stage.delivered }));

  const post = viewMessage({ record, stage: Stage.delivered }, changes, [record.conversation], ANN);

  deepEqual(
    post?.reactions.map(({ person }) => person),
    [BEN],
  );
  equal(post?.content.text, "News");
});

test("a notice holds 128 receipts, 200 requests and 200 resends, and no more", () => {
  const check = (fields: MessageInitShape<typeof NoticeSchema>) => () => validateNotice(create(NoticeSchema, fields));
  const entry = { conversation: ANN, sequence: MAX_SEQUENCE };
  const requests = Array.from({ length: 200 }, () => entry);
  const resends = requests.map(() => ({ entry }));

  doesNotThrow(check({ receipts: new Uint8Array(128 * 8), requests, resends }));
  throws(check({ receipts: new Uint8Array(129 * 8) }), Invalid);
  throws(check({ receipts: new Uint8Array(9) }), Invalid);
  throws(check({ requests: [...requests, entry] }), Invalid);
  throws(check({ resends: [...resends, { entry }] }), Invalid);
  throws(check({ requests: [{ ...entry, conversation: "circle:lunch" }] }), Invalid);
  throws(check({ requests: [{ ...entry, sequence: MAX_SEQUENCE + 1n }] }), Invalid);
  throws(check({ resends: [{}] }), Invalid);
});

test("a notice repeats and replaces the last receipts while it has room", () => {
  const id = createId();
  const withRoom = extendReceipts({ receipts: new Uint8Array(127 * 8), receiptsSequence: 7n }, [id]);
  equal(toHex(withRoom.receipts), "00".repeat(127 * 8) + id.slice(0, 16));
  equal(withRoom.replaces, 7n);

  const full = extendReceipts({ receipts: withRoom.receipts, receiptsSequence: 8n }, [id]);
  equal(toHex(full.receipts), id.slice(0, 16));
  equal(full.replaces, 0n);
});

test("a public circle, and one of more than 32 people, go without receipts", () => {
  const gather = (kind: CircleKind, length: number) =>
    createRoster(kind, ...Array.from({ length }, (): [string, CircleRole] => [createPerson(), CircleRole.MEMBER]));
  ok(hasReceipts(gather(CircleKind.PRIVATE, 32)));
  ok(!hasReceipts(gather(CircleKind.PRIVATE, 33)));
  ok(!hasReceipts(gather(CircleKind.PUBLIC, 2)));
});

test("resends share a notice up to its limits, and only with the same expiry", () => {
  const repeat = (length: number, bytes: number, expiresMs = 0n) =>
    Array.from({ length }, () => ({ bytes, expiresMs }) as Answer);
  const measure = (answers: Answer[]) => [...batchAnswers(answers)].map(({ length }) => length);
  deepEqual(measure(repeat(401, 100)), [200, 200, 1]);
  deepEqual(measure(repeat(3, 100 * 1024)), [2, 1]);
  deepEqual(measure([...repeat(2, 100), ...repeat(1, 100, 5n), ...repeat(1, 100)]), [3, 1]);
});

test("the readers of an own event are all others in the roster, invited ones included", () => {
  const message = recordInLunch(ANN);
  const reaction = recordInLunch(ANN, { case: "react", value: { target: message.id, emoji: "👍" } });
  deepEqual([message.recipients, reaction.recipients], [[BEN], []]);
  for (const record of [message, reaction]) {
    deepEqual(
      [BEN, CLEO, EVE].map((person) => isMeantFor(record, person)),
      [true, true, false],
    );
    equal(countReaders(record), 2);
  }
});

test("a record without a list of readers is meant for nobody but its recipients", () => {
  equal(isMeantFor(recordInLunch(BEN), CLEO), false);
  const friends = Array.from({ length: 1_000 }, createPerson);
  equal(encodeReaders(friends)?.length, 16_000);
  equal(encodeReaders([...friends, EVE]), undefined);
  deepEqual(encodeReaders([]), EMPTY);
});

test("a message is delivered once each reader has confirmed it, and nobody else counts", () => {
  const record = recordInLunch(ANN);
  const show = (stage: Stage, confirmers: string[], failure?: string) =>
    describeDelivery(viewDelivery({ record, stage }, confirmers, failure));
  equal(show(Stage.outbox, []), "Waiting");
  equal(show(Stage.outbox, [], "You have left."), "Failed: You have left.");
  equal(show(Stage.delivered, [EVE]), "Sent");
  equal(show(Stage.archived, [BEN, EVE]), "Delivered to 1 of 2");
  equal(show(Stage.archived, [BEN, CLEO]), "Delivered");
  equal(show(Stage.delivered, [BEN, CLEO], "The log lacks it."), "Delivered");
});

test("a post to friends stays at sent", () => {
  const place = { conversation: ofFriends(ANN), readers: encodeReaders([BEN]) };
  const record = createRecord({ sender: ANN, action: say("News") }, place);
  equal(describeDelivery(viewDelivery({ record, stage: Stage.archived }, [BEN])), "Sent");
});

test("a sender cannot state a delivery or a gap", () => {
  for (const derived of [{ delivery: {} }, { gap: GapState.REQUESTED }]) {
    const value = { type: MessageType.TEXT, content: { text: "hello" }, ...derived };
    throws(() => validateEvent(create(MessageEventSchema, { action: { case: "message", value } }), false), /derive/);
  }
});

test("a placeholder says that its sender is asked only if they are", () => {
  const show = (gap: GapState, { isOwn = false, isRequest = false } = {}) =>
    describeGap({ gap, isPost: false }, { name: "Olaf", isOwn, isRequest });
  equal(show(GapState.REQUESTED), "This message cannot be read yet. Olaf's device has been asked to send it again.");
  ok(show(GapState.OPEN).includes("has not been asked"));
  ok(show(GapState.OPEN, { isRequest: true }).includes("If you accept"));
  ok(show(GapState.OPEN, { isOwn: true }).includes("your archive"));
  ok(show(GapState.LOST).includes("has not sent it again"));
});

test("a friend's pruned post is meant for the user only if a grant has named its key", () => {
  const { state } = new LocalCircle({} as Database, createId(), undefined);

  function follow(kind: "grant" | "packet", keyId: number): boolean {
    const body = create(EntryBodySchema, { content: { case: kind, value: {} }, audienceKeyId: Uint8Array.of(keyId) });
    const entry = { id: EMPTY, body, signed: create(SignedEntrySchema) };
    followGrants(state, entry);
    return hasGrantedKey(state, entry);
  }

  follow("grant", 1);
  deepEqual([follow("packet", 1), follow("packet", 2)], [true, false]);
  follow("grant", 3);
  ok(!follow("packet", 4), "the grant's own post was never sent");
});

test("a post written by 0.1 is meant for the user only under the key that has followed a grant", () => {
  const { state } = new LocalCircle({} as Database, createId(), undefined);

  function follow(kind: "grant" | "packet", keyId?: number): boolean {
    const keyed = keyId === undefined ? undefined : { keyId: Uint8Array.of(keyId) };
    const payload = toBinary(EntryPayloadSchema, create(EntryPayloadSchema, { keyed }));
    const body = create(EntryBodySchema, { content: { case: kind, value: {} }, payloadHash: new Uint8Array(32) });
    const entry = { id: EMPTY, body, signed: create(SignedEntrySchema, { payload }) };
    followGrants(state, entry);
    return hasGrantedKey(state, entry);
  }

  ok(!follow("packet", 1));
  follow("grant");
  deepEqual([follow("packet", 2), follow("packet", 2), follow("packet", 3)], [true, true, false]);
  ok(follow("packet"), "a pruned post");
});

test("a leaf is renewed after a week, if it has read a message since", () => {
  const circle = new LocalCircle({} as Database, createId(), undefined);
  circle.adopt(EMPTY);
  circle.noteNewLeaf(BigInt(DAY_MS) * 1_000n);
  ok(!hasStaleLeaf(circle.state, 30 * DAY_MS));
  circle.state.hasUsedLeaf = true;
  ok(!hasStaleLeaf(circle.state, 8 * DAY_MS));
  ok(hasStaleLeaf(circle.state, 8 * DAY_MS + 1));
});

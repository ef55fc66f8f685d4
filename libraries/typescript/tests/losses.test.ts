// What a browser does when its operator has lost data: docs/spec/healing.md#handing-back.
import { deepEqual, equal, match, rejects } from "node:assert/strict";
import { beforeEach, mock, test } from "node:test";
import { create } from "@bufbuild/protobuf";
import { CircleKind, CircleRole } from "../src/gen/vivim/v1/circle_pb.js";
import { MailboxItemSchema, MailboxStatus } from "../src/gen/vivim/v1/messaging_pb.js";
import { type Preference, PreferenceKind, PreferenceSchema } from "../src/gen/vivim/v1/social_pb.js";
import { randomBytes } from "../src/messages/bytes.ts";
import { Session } from "../src/messages/circles/session.ts";
import { confirmListed, followStatus } from "../src/messages/circles/statuses.ts";
import { readRecord } from "../src/messages/database.ts";
import { noteLoss } from "../src/messages/healing/log-rewinder.ts";
import { dismissLosses } from "../src/messages/loss-warnings.ts";
import { listBlocked } from "../src/messages/preference-copy.ts";
import { Refusal } from "../src/node/errors.ts";
import { keyFromSeed } from "../src/protocol/signing.ts";
import { actAs, device } from "./support/device.ts";
import { createPerson, createRoster } from "./support/messages.ts";

const { ACTIVE, REQUEST } = MailboxStatus;
const [SELF, BEN, EVE] = [createPerson(), createPerson(), createPerson()];

actAs({ did: SELF, key: await keyFromSeed(randomBytes(32)) });
const database = await device.getDatabase();
const readWarnings = async () => (await readRecord(database, "lossWarnings")) ?? [];

let operator: { preferences: Preference[]; refusal?: string };
mock.method(device.messaging, "publishKeyPackage", async () => ({}));
mock.method(device.messaging, "answerContact", async () => ({}));
mock.method(device.social, "listPreferences", async () => ({ preferences: operator.preferences }));
mock.method(device.social, "setPreference", async (change: Preference) => {
  if (operator.refusal) throw new Refusal(operator.refusal, "no");
  operator.preferences = [...operator.preferences.filter(({ name }) => name !== change.name), change];
});
beforeEach(() => device.commit((transaction) => transaction.objectStore("records").clear()));

/** A new direct conversation. `list` shows it in the mailbox, and returns the status that the browser takes. */
async function createContact(status: MailboxStatus) {
  const session = await Session.begin(device);
  const other = createPerson();
  const roster = createRoster(CircleKind.DIRECT, [SELF, CircleRole.MEMBER], [other, CircleRole.MEMBER]);
  roster.terms!.peer = other;
  const circle = await session.getCircle(roster.circle);
  Object.assign(circle.state, { roster, status });
  await session.save(circle);

  async function list(listed: MailboxStatus): Promise<MailboxStatus> {
    const item = create(MailboxItemSchema, { kind: CircleKind.DIRECT, other, status: listed });
    await followStatus(session, circle, item);
    await confirmListed(session, [item]);
    await session.staging.commit();
    return circle.state.status;
  }

  return { session, list, lose: () => noteLoss(session, circle) };
}

function block(name: string, changedMs: bigint, value = "on"): Preference {
  return create(PreferenceSchema, { kind: PreferenceKind.BLOCK, name, value, changedMs });
}

async function listBlockedAt(preferences: Preference[], refusal?: string): Promise<string[]> {
  operator = { preferences, refusal };
  return [...(await listBlocked(device))];
}

test("a lost acceptance is repeated once", async () => {
  const { lose, list } = await createContact(ACTIVE);
  await lose();
  equal(await list(REQUEST), ACTIVE);
  equal(await list(REQUEST), REQUEST);
});

test("a contact that has outlived a loss, or is newer, can become a request", async () => {
  const { lose, list } = await createContact(ACTIVE);
  await lose();
  await list(ACTIVE);
  equal(await list(REQUEST), REQUEST);
  equal(await (await createContact(ACTIVE)).list(REQUEST), REQUEST);
});

test("only the own operator's loss leaves a warning, which stays until it is dismissed", async () => {
  const { session, lose } = await createContact(ACTIVE);
  await lose();
  await lose();
  equal((await readWarnings()).length, 1);
  await dismissLosses(device, await readWarnings());
  session.home = "another";
  await lose();
  deepEqual(await readWarnings(), []);
});

test("a lost block and a lost removal return, and a later removal holds", async () => {
  await listBlockedAt([block(BEN, 2n, ""), block(EVE, 3n)]);
  deepEqual(await listBlockedAt([block(BEN, 1n)]), [EVE]);
  deepEqual(await listBlockedAt([block(EVE, 4n, "")]), []);
});

test("a block outlasts a passing failure, and a refused one is named", async () => {
  await listBlockedAt([block(EVE, 1n)]);
  await rejects(listBlockedAt([], "INTERNAL"));
  deepEqual(await listBlockedAt([]), [EVE]);
  deepEqual(await listBlockedAt([], "PREFERENCES_LIMITED"), []);
  match((await readWarnings()).join(), new RegExp(`block of ${EVE}`));
});

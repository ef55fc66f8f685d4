// Encrypts to a direct or named circle: docs/spec/messages.md#before-each-send. The same entry first makes the MLS
// group equal to the roster and the chain.
import { create, toBinary } from "@bufbuild/protobuf";
import { CircleRole, EntryPayloadSchema, PushHint, type Roster } from "../../gen/vivim/v1/circle_pb.js";
import type { MessageEvent, ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import { Refusal } from "../../node/errors.ts";
import { equal, fromHex, Invalid, toHex } from "../../protocol/encoding.ts";
import { chunk } from "../bytes.ts";
import { seal } from "../crypto/boxes.ts";
import * as mls from "../crypto/mls.ts";
import { issueCredential, verifyCredential } from "../crypto/signatures.ts";
import type { Effects } from "../database.ts";
import { nameReaders } from "../events/readers.ts";
import { decodeEvent } from "../events/table.ts";
import { invariant } from "../failures.ts";
import { listReturning } from "../healing/roster-merge.ts";
import { type Addressee, convertKey, loadAddressees, loadMembers } from "../keys/directory.ts";
import type { LocalCircle } from "./local-circle.ts";
import { append, type Draft, tryAppend } from "./log-writer.ts";
import { getRemembered, type SendingView } from "./remembered-keys.ts";
import { getPeer, listJoined, roleOf } from "./roster.ts";
import type { Session } from "./session.ts";

/** The group to encrypt in, the commit that leads to it, and the members who have no leaf there. */
type Reconciled = { group: mls.Group; staged?: mls.Staged; isRestart: boolean; leafless: Addressee[] };

/** The group in which the next messages are encrypted, and their readers. */
type PreparedEpoch = Reconciled & { roster: Roster; members: Addressee[] };

const MAX_LEAVES = 1_000;

const MAX_BATCH_ENTRIES = 64;

/** A batch takes no further event beyond this. Boxes for members without a leaf make it larger. */
const MAX_BATCH_BYTES = 128 * 1024;

/** Sends an event. Without one, it only renews the group. */
export async function writeToGroup(session: Session, circle: LocalCircle, record?: ReceivedEvent): Promise<void> {
  await append(session, circle, async () => createDraft(session, circle, await prepare(session, circle), record));
}

/** Sends an event to remembered members, in one call. Returns false if something has changed, and the event still waits. */
export async function tryWriteAtOnce(session: Session, view: SendingView, record: ReceivedEvent): Promise<boolean> {
  const { members, condition } = view;
  const circle = await session.getCircle(view.circle);
  const { roster } = circle;
  if (listJoined(roster).join() !== members.map(({ person }) => person).join()) return false;
  const epoch = { ...(await reconcileOrRestart(session, circle, members)), roster, members };
  const draft = await createDraft(session, circle, epoch, record);
  return tryAppend(session, circle, [{ ...draft, effects: { ...draft.effects, condition } }]);
}

/**
 * Sends the first of some events as one batch, to a circle that this device has just written to. Returns how many the
 * home has taken, which is 0 if the group needs a commit, or the home has refused the batch.
 */
export async function writeBatchToGroup(
  session: Session,
  circle: LocalCircle,
  waiting: ReceivedEvent[],
): Promise<number> {
  if (circle.state.pending || circle.state.isRewound) return 0;
  const epoch = await prepare(session, circle);
  if (epoch.staged) return 0;
  const drafts: Draft[] = [];
  let bytes = 0;
  for (const record of waiting.slice(0, MAX_BATCH_ENTRIES)) {
    const draft = await createDraft(session, circle, epoch, record);
    drafts.push(draft);
    bytes += toBinary(EntryPayloadSchema, create(EntryPayloadSchema, draft.payload)).length;
    if (bytes >= MAX_BATCH_BYTES) break;
  }
  return (await tryAppend(session, circle, drafts)) ? drafts.length : 0;
}

async function prepare(session: Session, circle: LocalCircle): Promise<PreparedEpoch> {
  const roster = circle.readers;
  if (!roster || roleOf(roster, session.self) < CircleRole.MEMBER) {
    throw new Refusal("CIRCLE_FORBIDDEN", "Only the circle's members may write to it.");
  }
  const { members, condition } = await loadMembers(session.device, session.chain, listJoined(roster));
  const { home, chain } = session;
  if (session.isAtHome && circle.home === home && chain.get(session.self).keys.has(session.key)) {
    const keys = new Map(members.map(({ person }) => [person, chain.get(person)]));
    const view = { circle: circle.id, home, members, condition, keys, readMs: Date.now() };
    getRemembered(session.device).add(circle.state.conversation, view);
  }
  const reconciled = await reconcileOrRestart(session, circle, members);
  // Members who have not yet followed a move or a merge must not have to wait for a resend.
  reconciled.leafless.push(...(await loadAddressees(session.device, session.chain, listReturning(circle.state))));
  return { ...reconciled, roster, members };
}

/** Advances the epoch's group, so that the next draft takes the next key. */
async function createDraft(
  session: Session,
  circle: LocalCircle,
  epoch: PreparedEpoch,
  record: ReceivedEvent | undefined,
): Promise<Draft> {
  invariant(!circle.state.isRewound, "a device encrypts nothing while its log may lack a removal");
  invariant(!circle.state.pending, "a circle has at most one pending entry or batch");
  const { staged, isRestart, leafless, roster, members } = epoch;
  const effects: Effects = { committer: session.device.opening };
  let payload: Draft["payload"];
  const event = record && decodeEvent(record);
  if (record && event) {
    const encrypted = await mls.encrypt(epoch.group, record.event);
    epoch.group = encrypted.next;
    // Somebody who has never opened their messages has no key package, but keys on the chain.
    const keys = leafless.flatMap((member) =>
      member.sealingKeys.flatMap((key) => [convertKey(key)].filter((one) => !!one)),
    );
    const context = { circle: circle.id, sender: session.self };
    payload = {
      privateMessage: encrypted.message,
      sealed: leafless.length > 0 ? await seal(context, record.event, keys) : undefined,
    };
    effects.event = { ...record, ...nameReaders(event, roster, session.self) };
    // Another home has its own links, of which this operator knows nothing.
    if (roster.terms?.home === session.home) session.reportUnreachable(members);
  }
  if (staged) effects.nextGroup = mls.encodeGroup(epoch.group);
  else circle.group = epoch.group;

  const packet = {
    epoch: circle.state.epoch,
    recipient: getPeer(roster, session.self),
    isRestart,
    commit: isRestart ? undefined : staged?.commit,
    welcome: staged?.welcome,
    pushHint: chooseHint(event),
  };
  return { body: { content: { case: "packet", value: packet }, expiresMs: event?.expiresMs }, payload, effects };
}

function chooseHint(event: MessageEvent | undefined): PushHint {
  if (event?.action.case !== "message") return PushHint.SILENT;
  return event.action.value.call ? PushHint.CALL : PushHint.MESSAGE;
}

/** Brings the group into line, or restarts it: a member can hand out a group that takes no further commit. */
export async function reconcileOrRestart(
  session: Session,
  circle: LocalCircle,
  members: Addressee[],
): Promise<Reconciled> {
  const { group } = circle;
  if (group && !circle.state.needsRestart && equal(mls.getOwnLeaf(group).id, session.installation.id)) {
    try {
      return await reconcile(session, group, members, circle.state.committer !== session.device.opening);
    } catch (error) {
      if (!(error instanceof Invalid)) throw error;
      circle.loseGroup();
    }
  }
  const { id, state } = session.installation;
  const created = await mls.createGroup(fromHex(circle.id), await issueCredential(session.device, id), state.seed);
  return { ...(await reconcile(session, created, members, true)), isRestart: true };
}

async function reconcile(
  session: Session,
  group: mls.Group,
  all: Addressee[],
  mustCommit: boolean,
): Promise<Reconciled> {
  // One place is kept for this installation, which need not be among its person's newest.
  const share = Math.floor((MAX_LEAVES - 1) / all.length);
  const members = all.map((member) => ({ ...member, installations: member.installations.slice(0, share) }));
  const own = mls.getOwnLeaf(group);
  const kept = new Map([[toHex(own.id), session.self]]);
  const removes: number[] = [];
  for (const leaf of mls.listLeaves(group).filter(({ index }) => index !== own.index)) {
    const person = findOwner(session.device.chainId, leaf, members);
    if (person && !kept.has(toHex(leaf.id))) kept.set(toHex(leaf.id), person);
    else removes.push(leaf.index);
  }
  const adds: mls.KeyPackage[] = [];
  for (const { person, installations } of members) {
    for (const { id, keyPackage } of installations.filter(({ id }) => !kept.has(id))) {
      kept.set(id, person);
      adds.push(keyPackage);
    }
  }

  const staged = mustCommit || adds.length + removes.length > 0 ? await commitMost(group, adds, removes) : undefined;
  const next = staged?.next ?? group;
  const present = new Set(mls.listLeaves(next).map(({ id }) => kept.get(toHex(id))));
  return { group: next, staged, isRestart: false, leafless: all.filter(({ person }) => !present.has(person)) };
}

/** Returns the member for whom a leaf may stay. */
function findOwner(chainId: string, { id, identity }: mls.Leaf, members: Addressee[]): string | undefined {
  const credential = verifyCredential(chainId, identity, id);
  const member = members.find(({ person }) => person === credential?.person);
  if (!credential || !member?.keys.includes(credential.key)) return undefined;
  return member.isUnknown || member.installations.some((one) => one.id === toHex(id)) ? member.person : undefined;
}

/** Commits all packages, or else those that do not clash with an earlier one, as a malicious one may. */
async function commitMost(group: mls.Group, adds: mls.KeyPackage[], removes: number[]): Promise<mls.Staged> {
  const tryCommit = (packages: mls.KeyPackage[]) => mls.commit(group, packages, removes).catch(() => undefined);
  const accepted: mls.KeyPackage[] = [];

  async function bisect(clashing: mls.KeyPackage[]): Promise<void> {
    if (clashing.length <= 1) return;
    for (const half of chunk(clashing, Math.ceil(clashing.length / 2))) {
      if (await tryCommit([...accepted, ...half])) accepted.push(...half);
      else await bisect(half);
    }
  }

  const staged = await tryCommit(adds);
  if (staged) return staged;
  await bisect(adds);
  return mls.commit(group, accepted, removes);
}

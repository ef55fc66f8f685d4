// Encrypts to a person's friends, or to their own archive: docs/spec/messages.md#friends-and-the-archive.
import { create, toBinary } from "@bufbuild/protobuf";
import { CircleKind, CircleTermsSchema } from "../../gen/vivim/v1/circle_pb.js";
import { AudienceKeysSchema, type ReceivedEvent } from "../../gen/vivim/v1/message_pb.js";
import { Refusal } from "../../node/errors.ts";
import { keyOf } from "../../protocol/did.ts";
import { equal } from "../../protocol/encoding.ts";
import { chunk, EMPTY, randomBytes } from "../bytes.ts";
import { identify, KEY_BYTES, lock, seal } from "../crypto/boxes.ts";
import type { Audience, Effects } from "../database.ts";
import { encodeReaders } from "../events/readers.ts";
import { decodeEvent } from "../events/table.ts";
import { type Addressee, convertKey, loadAddressees } from "../keys/directory.ts";
import { proveFriends } from "../keys/friends.ts";
import type { LocalCircle } from "./local-circle.ts";
import { append, type Draft, openCircle } from "./log-writer.ts";
import type { Session } from "./session.ts";

/** What an entry says beside its packet. */
type Header = { expiresMs?: bigint; withdraws?: bigint[] };

/** The audience's present key, and a function that appends bytes under it. */
export type AudienceWriter = {
  key: Uint8Array;
  write: (plaintext: Uint8Array, effects: Effects, header: Header) => Promise<void>;
};

/** An installation, or a key of the chain, that may hold the key. */
type Target = { id: string; person: string; chainKey: string; sealingKey: Uint8Array };

const PERSONS_PER_GRANT = 100;

/** A node deletes old grants with the old posts, so a post must not depend on a much older one. */
const FRIENDS_KEY_AGE_MS = 7 * 86_400_000;

/** Sends an event to the person's present friends. */
export async function postToFriends(session: Session, circle: LocalCircle, record: ReceivedEvent): Promise<void> {
  const friends = await proveFriends(session.device, session.self);
  const readers = await loadAddressees(session.device, session.chain, [session.self, ...friends]);
  session.reportUnreachable(readers);
  const { write } = await grant(session, circle, readers);
  const { expiresMs } = decodeEvent(record);
  await write(record.event, { event: { ...record, readers: encodeReaders(friends) } }, { expiresMs });
}

/** Gives the archive's keys to the person's rotation keys, and to all devices but an AI's. */
export async function shareArchive(session: Session): Promise<AudienceWriter> {
  const circle = await openCircle(session, create(CircleTermsSchema, { kind: CircleKind.ARCHIVE, home: session.home }));
  const readers = await loadAddressees(session.device, session.chain, [session.self]);
  const { rotationKeys } = session.chain.get(session.self);
  for (const self of readers) {
    self.keys = [...new Set([...self.sealingKeys, ...rotationKeys])];
    self.sealingKeys = self.keys;
    self.installations = self.installations.filter(({ key }) => self.keys.includes(key));
  }
  return grant(session, circle, readers);
}

async function grant(session: Session, circle: LocalCircle, readers: Addressee[]): Promise<AudienceWriter> {
  const audience = getAudience(session, circle, readers);
  const isArchive = circle.kind === CircleKind.ARCHIVE;
  const audienceKeyId = isArchive ? EMPTY : identify(audience.key);
  const context = { circle: circle.id, sender: session.self };
  const keys = isArchive ? session.installation.state.archiveKeys : [audience.key];
  const plaintext = toBinary(AudienceKeysSchema, create(AudienceKeysSchema, { keys }));
  const missing = readers
    .map((reader) => listTargets(reader, isArchive).filter(({ id }) => !audience.holders.get(id)?.isConfirmed))
    .filter((targets) => targets.length > 0);
  for (const batch of chunk(missing, PERSONS_PER_GRANT)) {
    const targets = batch.flat();
    const noteHolders = (isConfirmed: boolean) =>
      targets.forEach(({ id, person, chainKey }) => audience.holders.set(id, { person, chainKey, isConfirmed }));
    noteHolders(false);
    const sealed = await seal(
      context,
      plaintext,
      targets.map(({ sealingKey }) => sealingKey),
    );
    const persons = [...new Set(targets.map(({ person }) => person))];
    const chainKeys = isArchive ? [...new Set(targets.map(({ chainKey }) => chainKey))].map(keyOf) : [];
    await appendUnder(session, circle, audience, {
      body: { content: { case: "grant", value: { persons, chainKeys } }, audienceKeyId },
      payload: { sealed },
    });
    noteHolders(true);
    await session.save(circle);
  }

  const write: AudienceWriter["write"] = async (bytes, effects, header) => {
    const payload = { keyed: await lock(context, bytes, audience.key) };
    await appendUnder(session, circle, audience, {
      body: { content: { case: "packet", value: {} }, ...header, audienceKeyId },
      payload,
      effects,
    });
  };
  requireKey(circle, audience);
  return { key: audience.key, write };
}

async function appendUnder(session: Session, circle: LocalCircle, audience: Audience, draft: Draft): Promise<void> {
  await append(session, circle, () => {
    requireKey(circle, audience);
    return draft;
  });
}

/** The key is dropped if the log goes back, also in the middle of an operation. */
function requireKey({ state }: LocalCircle, audience: Audience): void {
  if (state.audience !== audience)
    throw new Refusal("HOME_UNREACHABLE", "Your operator has just lost data. Try again.");
}

/** Returns the present key, or makes a new one if a holder may no longer have it. */
function getAudience({ installation }: Session, { state, kind }: LocalCircle, readers: Addressee[]): Audience {
  const { audience } = state;
  const allowed = new Set(readers.flatMap(({ person, keys }) => keys.map((key) => `${person} ${key}`)));
  const isUsable =
    audience !== undefined &&
    // A restored store does not know to whom its copy has given the key.
    equal(audience.installation, installation.id) &&
    (kind === CircleKind.ARCHIVE || Date.now() - audience.createdMs <= FRIENDS_KEY_AGE_MS) &&
    [...audience.holders.values()].every(({ person, chainKey }) => allowed.has(`${person} ${chainKey}`));
  if (isUsable) return audience;
  const key = randomBytes(KEY_BYTES);
  if (kind === CircleKind.ARCHIVE) installation.addArchiveKeys([key]);
  state.audience = { key, installation: installation.id, createdMs: Date.now(), holders: new Map() };
  return state.audience;
}

/** An archive also goes to the keys of the chain, so that a new machine needs no other device. */
function listTargets({ person, sealingKeys, installations }: Addressee, isArchive: boolean): Target[] {
  const targets = installations.map(({ id, key, keyPackage }) => ({
    id,
    person,
    chainKey: key,
    sealingKey: keyPackage.initKey,
  }));
  if (!isArchive && targets.length > 0) return targets;
  for (const key of sealingKeys) {
    const sealingKey = convertKey(key);
    if (sealingKey) targets.push({ id: key, person, chainKey: key, sealingKey });
  }
  return targets;
}

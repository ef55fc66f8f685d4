// Keys and values of the state: docs/spec/encoding.md#state and docs/spec/social.md#state.
import { cidText } from "./cid.ts";
import { didKey, didVivim, encodeDid, identifierOf } from "./did.ts";
import { compare, concat, fromHex, Reader, toHex, u32, u64, utf8 } from "./encoding.ts";

/** The limit of the reason of a label, and of an appeal. */
export const MAX_REASON_BYTES = 200;

const ACCOUNT_BYTES = 28;

/** A position in the chain. */
export type Cursor = { height: bigint; index: number };

/** One version of a post or a profile. The document and the attachments are CIDs. */
export type Revision = { document: string; attachments: string[]; nonce: bigint; height: bigint };

/** What the chain holds of a post. */
export type PostRecord = {
  author: string;
  cursor: Cursor;
  timeMs: bigint;
  revision: Revision;
  mentions: string[];
  parent: { id: string; author: string; thread: string } | undefined;
  quote: { id: string; author: string } | undefined;
  edits: number;
  isDeleted: boolean;
};

/** A friendship, or an open request for one. */
export type Friendship = { requester: string; isAccepted: boolean; cursor: Cursor };

/** The state has one number for both kinds of a device's end. A time lies above this. */
const TIME_BASE = 1n << 63n;
const MAX_END_MS = 253_402_300_799_999n;

/** When a device ends. */
export type DeviceEnd = Pick<DeviceRecord, "lastHeight" | "endMs">;

/** A key with limited rights. It ends after `lastHeight`, or at the time `endMs`. 0 means that it has no such end. */
export type DeviceRecord = {
  key: string;
  name: string;
  purpose: string;
  permissions: number[];
  lastHeight: bigint;
  endMs: bigint;
};

/** A label in force. `appeal` is the reason of its owner's appeal, or empty. */
export type LabelRecord = { value: string; reason: string; appeal: string };

/** A sender's counters. */
export type Account = { nonce: bigint; quotaWindow: bigint; quotaUsed: number; followers: number; following: number };

const buildKey = (prefix: string, ...parts: Uint8Array[]) => concat(utf8(prefix), ...parts);

/** Builds the keys of the state. Persons are did:vivims, and posts are ids in hexadecimal. */
export const stateKey = {
  pace: (): Uint8Array => buildKey("F", Uint8Array.of(1)),
  account: (did: string): Uint8Array => buildKey("a", encodeDid(did)),
  identity: (person: string): Uint8Array => buildKey("i", identifierOf(person)),
  devices: (person: string): Uint8Array => buildKey("d", identifierOf(person)),
  deletion: (person: string): Uint8Array => buildKey("Z", identifierOf(person)),
  edge: (follower: string, followee: string): Uint8Array =>
    buildKey("f", identifierOf(followee), identifierOf(follower)),
  friendship: (a: string, b: string): Uint8Array => buildKey("y", ...[a, b].map(identifierOf).sort(compare)),
  profile: (person: string): Uint8Array => buildKey("u", identifierOf(person)),
  post: (post: string): Uint8Array => buildKey("P", fromHex(post)),
  revision: (post: string, number: number): Uint8Array => buildKey("H", fromHex(post), u32(number)),
  reaction: (post: string, person: string): Uint8Array => buildKey("x", fromHex(post), identifierOf(person)),
  repost: (post: string, person: string): Uint8Array => buildKey("+", fromHex(post), identifierOf(person)),
  block: (blocker: string, blocked: string): Uint8Array => buildKey("-", identifierOf(blocker), identifierOf(blocked)),
  label: (target: string, labeler: string, slot: bigint): Uint8Array =>
    buildKey("l", fromHex(target), identifierOf(labeler), u64(slot)),
};

const readPerson = (reader: Reader) => didVivim(reader.hash());
const readId = (reader: Reader) => toHex(reader.hash());
const readCid = (reader: Reader) => cidText(reader.raw(36));
const readCursor = (reader: Reader) => ({ height: reader.u64(), index: reader.u32() });

function readRevision(reader: Reader): Revision {
  return {
    document: readCid(reader),
    attachments: reader.list(4, () => readCid(reader)),
    nonce: reader.u64(),
    height: reader.u64(),
  };
}

/** Parses the value at `stateKey.profile`, or at `stateKey.revision`. */
export function parseProfile(value: Uint8Array): Revision {
  return readRevision(new Reader(value));
}

/** Parses the value at `stateKey.post`. */
export function parsePost(value: Uint8Array): PostRecord {
  const reader = new Reader(value);
  return {
    author: readPerson(reader),
    cursor: readCursor(reader),
    timeMs: reader.u64(),
    revision: readRevision(reader),
    mentions: reader.list(16, () => readPerson(reader)),
    parent: reader.optional(() => ({ id: readId(reader), author: readPerson(reader), thread: readId(reader) })),
    quote: reader.optional(() => ({ id: readId(reader), author: readPerson(reader) })),
    edits: reader.u32(),
    isDeleted: reader.u64() > 0n,
  };
}

/** Parses the value at `stateKey.friendship`. */
export function parseFriendship(value: Uint8Array): Friendship {
  const reader = new Reader(value);
  return { requester: readPerson(reader), isAccepted: reader.flag(), cursor: readCursor(reader) };
}

/** Parses the value at `stateKey.label`. */
export function parseLabel(bytes: Uint8Array): LabelRecord {
  const reader = new Reader(bytes);
  const [value, reason] = [reader.text(32), reader.text(MAX_REASON_BYTES)];
  reader.optional(() => readCid(reader)); // The evidence.
  reader.u32(); // The policy's version.
  return { value, reason, appeal: reader.text(MAX_REASON_BYTES) };
}

/** Returns the signing key's did:key from the value at `stateKey.identity`. */
export function parseSigningKey(identity: Uint8Array): string {
  return didKey(new Reader(identity).raw(32));
}

/** Parses the value at `stateKey.devices`. An identity without devices has no value. */
export function parseDevices(value: Uint8Array | null): DeviceRecord[] {
  if (!value) return [];
  const reader = new Reader(value);
  return reader.list(16, () => ({
    key: didKey(reader.raw(32)),
    name: reader.text(32),
    purpose: reader.text(32),
    permissions: [...reader.raw(reader.u8())],
    ...parseEnd(reader.u64()),
  }));
}

/** Whether a device may no longer act after a height, and at a time. */
export function hasEnded({ lastHeight, endMs }: DeviceEnd, height: bigint, nowMs: number): boolean {
  return (lastHeight > 0n && lastHeight <= height) || (endMs > 0n && endMs <= nowMs);
}

function parseEnd(end: bigint): DeviceEnd {
  const endMs = end - TIME_BASE;
  return endMs > 0n && endMs <= MAX_END_MS ? { lastHeight: 0n, endMs } : { lastHeight: end, endMs: 0n };
}

/** Parses the value at `stateKey.account`. An absent account has all zeros. */
export function parseAccount(value: Uint8Array | null): Account {
  const reader = new Reader(value ?? new Uint8Array(ACCOUNT_BYTES));
  return {
    nonce: reader.u64(),
    quotaWindow: reader.u64(),
    quotaUsed: reader.u32(),
    followers: reader.u32(),
    following: reader.u32(),
  };
}

/** Returns the slot of the height after the one whose state has this pace (docs/spec/rules.md#slots). */
export function parseNextSlot(pace: Uint8Array | null, height: bigint): bigint {
  if (!pace) return height + 1n;
  const reader = new Reader(pace);
  const from = reader.u64();
  const slot = reader.u64();
  return height < from ? slot : slot + height + 1n - from;
}

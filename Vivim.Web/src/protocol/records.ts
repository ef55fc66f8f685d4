// Keys and values of the state: docs/spec/encoding.md#state and docs/spec/social.md#state.
import { cidText } from "./cid.ts";
import { didKey, didVivim, identifierOf, isDid, keyOf } from "./did.ts";
import { concat, fromHex, Reader, toHex, u8, utf8 } from "./encoding.ts";

const [DID_KEY_METHOD, DID_VIVIM_METHOD] = [1, 2];

const key = (letter: string, ...parts: Uint8Array[]): Uint8Array => concat(utf8(letter), ...parts);

/** Persons are did:vivims, and posts are ids in hexadecimal. */
export const stateKey = {
  account: (did: string) => (isDid(did) ? key("a", u8(DID_VIVIM_METHOD), identifierOf(did)) : key("a", u8(DID_KEY_METHOD), keyOf(did))),
  identity: (person: string) => key("i", identifierOf(person)),
  devices: (person: string) => key("d", identifierOf(person)),
  edge: (follower: string, followee: string) => key("f", identifierOf(followee), identifierOf(follower)),
  profile: (person: string) => key("u", identifierOf(person)),
  post: (post: string) => key("P", fromHex(post)),
  reaction: (post: string, person: string) => key("x", fromHex(post), identifierOf(person)),
};

export type Revision = ReturnType<typeof readRevision>;
export type PostRecord = ReturnType<typeof parsePost>;

function readRevision(reader: Reader) {
  const cid = () => cidText(reader.raw(36));
  return { document: cid(), attachments: reader.list(4, cid), nonce: reader.u64(), height: reader.u64() };
}

export const parseProfile = (value: Uint8Array): Revision => readRevision(new Reader(value));

export function parsePost(value: Uint8Array) {
  const reader = new Reader(value);
  const [person, id] = [() => didVivim(reader.hash()), () => toHex(reader.hash())];
  return {
    author: person(),
    cursor: { height: reader.u64(), index: reader.u32() },
    timeMs: reader.u64(),
    revision: readRevision(reader),
    mentions: reader.list(16, person),
    parent: reader.optional(() => ({ id: id(), author: person(), thread: id() })),
    quote: reader.optional(() => ({ id: id(), author: person() })),
    edits: reader.u32(),
    isDeleted: reader.u64() > 0n,
  };
}

/** The did:key of an identity's signing key. */
export const parseSigningKey = (identity: Uint8Array): string => didKey(new Reader(identity).raw(32));

/** A `lastHeight` of 0 means no limit. An identity without devices has no value. */
export function parseDevices(value: Uint8Array | null) {
  if (!value) return [];
  const reader = new Reader(value);
  return reader.list(16, () => ({
    key: didKey(reader.raw(32)),
    name: reader.text(32),
    purpose: reader.text(32),
    permissions: [...reader.raw(reader.u8())],
    lastHeight: reader.u64(),
  }));
}

/** An account that is absent has all zeros. */
export function parseAccount(value: Uint8Array | null) {
  const reader = new Reader(value ?? new Uint8Array(28));
  return { nonce: reader.u64(), quotaWindow: reader.u64(), quotaUsed: reader.u32(), followers: reader.u32(), following: reader.u32() };
}

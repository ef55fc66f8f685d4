// Tells a friend's post that was meant for the user from one that was not, also without its key. Otherwise a
// placeholder would show a blocked friend each post.
import { EntryPayloadSchema } from "../../gen/vivim/v1/circle_pb.js";
import { equal } from "../../protocol/encoding.ts";
import { EMPTY, parse } from "../bytes.ts";
import type { CircleState } from "../database.ts";
import { type Entry, getSource } from "./entry.ts";

const MAX_INSTALLATIONS = 256;
const MAX_KEY_ID_BYTES = 32;

/**
 * Follows an entry of a FRIENDS circle. In data written by 0.1, a grant names no key, and is for that of its device's
 * next post. Throws Invalid.
 */
export function followGrants(state: CircleState, entry: Entry): void {
  state.grantedKeys ??= new Map();
  const granted = state.grantedKeys;
  const source = getSource(entry.body);
  if (entry.body.content.case !== "grant" && granted.get(source)?.length !== 0) return;
  const [oldest] = granted.keys();
  if (oldest && !granted.has(source) && granted.size >= MAX_INSTALLATIONS) granted.delete(oldest);
  granted.set(source, readKeyId(entry));
}

/** Whether a post has a granted key. One that names none counts if its installation has granted any. */
export function hasGrantedKey({ grantedKeys }: CircleState, post: Entry): boolean {
  const granted = grantedKeys?.get(getSource(post.body));
  if (!granted) return false;
  const keyId = readKeyId(post);
  return keyId.length === 0 || equal(keyId, granted);
}

function readKeyId({ body: { audienceKeyId }, signed }: Entry): Uint8Array {
  const keyId = audienceKeyId.length > 0 ? audienceKeyId : parse(EntryPayloadSchema, signed.payload).keyed?.keyId;
  return keyId && keyId.length <= MAX_KEY_ID_BYTES ? keyId.slice() : EMPTY;
}

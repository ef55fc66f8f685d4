// Tells a friend's post that was meant for the user from one that was not, also without its key. Otherwise a
// placeholder would show a blocked friend each post.
import { EntryPayloadSchema } from "../../gen/vivim/v1/circle_pb.js";
import { equal } from "../../protocol/encoding.ts";
import { EMPTY, parse } from "../bytes.ts";
import type { CircleState } from "../database.ts";
import { type Entry, getSource, lacksPayload } from "./entry.ts";

const MAX_INSTALLATIONS = 256;
const MAX_KEY_ID_BYTES = 32;

/** Follows an entry of a FRIENDS circle. A grant is for the key of its installation's next post. Throws Invalid. */
export function followGrants(state: CircleState, entry: Entry): void {
  state.grantedKeys ??= new Map();
  const granted = state.grantedKeys;
  const source = getSource(entry.body);
  if (entry.body.content.case === "grant") {
    const [oldest] = granted.keys();
    if (oldest && granted.size >= MAX_INSTALLATIONS) granted.delete(oldest);
    granted.set(source, EMPTY);
  } else if (granted.get(source)?.length === 0) {
    granted.set(source, readKeyId(entry));
  }
}

/** Whether a post has a granted key. One without its payload counts if its installation has granted any. */
export function hasGrantedKey({ grantedKeys }: CircleState, post: Entry): boolean {
  const keyId = grantedKeys?.get(getSource(post.body));
  return keyId !== undefined && (lacksPayload(post) || equal(keyId, readKeyId(post)));
}

function readKeyId({ signed }: Entry): Uint8Array {
  const keyId = parse(EntryPayloadSchema, signed.payload).keyed?.keyId;
  return keyId && keyId.length <= MAX_KEY_ID_BYTES ? keyId.slice() : EMPTY;
}

// What a message key signs beside entries: its leaves' credentials, and its votes.
import { device, requireSession } from "../../device/device.ts";
import type { PollVote } from "../../gen/vivim/v1/message_pb.js";
import { didKey, didVivim, identifierOf, keyOf } from "../../protocol/did.ts";
import { concat, frame, text, u32 } from "../../protocol/encoding.ts";
import { isSignedBy, isSignedByAsync } from "../../protocol/signature.ts";
import { sign } from "../../protocol/signing.ts";

/** A person, and the did:key that vouches for one of their leaves. */
export type Credential = { person: string; key: string };

const CREDENTIAL_BYTES = 128;
const SIGNATURE_BYTES = 64;

/** A large circle's leaves are checked before each message. */
const credentials = new Map<string, Credential | undefined>();

/** Signs a body in a domain with this browser's key. */
export function signAsDevice(domain: string, body: Uint8Array): Promise<Uint8Array> {
  return sign(requireSession().key, frame(domain, device.genesis.chainId, body));
}

/** Whether a key has signed a body in a domain. */
export function verifySignature(domain: string, body: Uint8Array, key: Uint8Array, signature: Uint8Array): boolean {
  return (
    signature.length === SIGNATURE_BYTES && isSignedBy(key, frame(domain, device.genesis.chainId, body), signature)
  );
}

/** As `verifySignature`, for the many entries of a log. */
export function verifySignatureAsync(
  domain: string,
  body: Uint8Array,
  key: Uint8Array,
  signature: Uint8Array,
): Promise<boolean> {
  return isSignedByAsync(key, frame(domain, device.genesis.chainId, body), signature);
}

/** Returns the identity of an MLS credential for an installation of this browser. */
export async function issueCredential(installation: Uint8Array): Promise<Uint8Array> {
  const { did, key } = requireSession();
  const person = identifierOf(did);
  return concat(person, key.publicKey, await signAsDevice("vivim/leaf-credential/v1", concat(person, installation)));
}

/** Returns undefined unless the named key has signed. Whether it is the person's is for the chain to say. */
export function verifyCredential(identity: Uint8Array, installation: Uint8Array): Credential | undefined {
  if (identity.length !== CREDENTIAL_BYTES) return undefined;
  const name = concat(identity, installation).join();
  if (!credentials.has(name)) {
    const person = identity.subarray(0, 32);
    const key = identity.subarray(32, 64);
    const isValid = verifySignature(
      "vivim/leaf-credential/v1",
      concat(person, installation),
      key,
      identity.subarray(64),
    );
    credentials.set(name, isValid ? { person: didVivim(person), key: didKey(key) } : undefined);
  }
  return credentials.get(name);
}

const encodeVote = (poll: string, person: string, option: number) => concat(text(poll), text(person), u32(option));

/** Signs the user's vote in the poll of a message. */
export function signVote(poll: string, option: number): Promise<Uint8Array> {
  return signAsDevice("vivim/poll-vote/v1", encodeVote(poll, requireSession().did, option));
}

/** Whether the vote's key has signed it for this poll and person. Throws Invalid if that is no did:key. */
export function verifyVote(poll: string, person: string, { option, key, signature }: PollVote): boolean {
  return verifySignature("vivim/poll-vote/v1", encodeVote(poll, person, option), keyOf(key), signature);
}

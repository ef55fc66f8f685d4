// What a message key signs beside entries: its leaves' credentials, and its votes.
import type { PollVote } from "../../gen/vivim/v1/message_pb.js";
import { didKey, didVivim, identifierOf, keyOf } from "../../protocol/did.ts";
import { concat, frame, text, u32 } from "../../protocol/encoding.ts";
import { isSignedBy, isSignedByAsync } from "../../protocol/signature.ts";
import { sign } from "../../protocol/signing.ts";
import type { MessageDevice } from "../device.ts";

/** A person, and the did:key that vouches for one of their leaves. */
export type Credential = { person: string; key: string };

const CREDENTIAL_BYTES = 128;
const SIGNATURE_BYTES = 64;
const MAX_CREDENTIALS = 50_000;

/** A large circle's leaves are checked before each message. */
const credentials = new Map<string, Credential | undefined>();

/** Signs a body in a domain with this device's key. */
export function signAsDevice(device: MessageDevice, domain: string, body: Uint8Array): Promise<Uint8Array> {
  return sign(device.key, frame(domain, device.chainId, body));
}

/** Whether a key has signed a body in a domain. */
export function verifySignature(
  chainId: string,
  domain: string,
  body: Uint8Array,
  key: Uint8Array,
  signature: Uint8Array,
): boolean {
  return signature.length === SIGNATURE_BYTES && isSignedBy(key, frame(domain, chainId, body), signature);
}

/** As `verifySignature`, for the many entries of a log. */
export function verifySignatureAsync(
  chainId: string,
  domain: string,
  body: Uint8Array,
  key: Uint8Array,
  signature: Uint8Array,
): Promise<boolean> {
  return isSignedByAsync(key, frame(domain, chainId, body), signature);
}

/** Returns the identity of an MLS credential for an installation of this device. */
export async function issueCredential(device: MessageDevice, installation: Uint8Array): Promise<Uint8Array> {
  const { did, key } = device;
  const person = identifierOf(did);
  return concat(
    person,
    key.publicKey,
    await signAsDevice(device, "vivim/leaf-credential/v1", concat(person, installation)),
  );
}

/** Returns undefined unless the named key has signed. Whether it is the person's is for the chain to say. */
export function verifyCredential(
  chainId: string,
  identity: Uint8Array,
  installation: Uint8Array,
): Credential | undefined {
  if (identity.length !== CREDENTIAL_BYTES) return undefined;
  const name = `${chainId} ${concat(identity, installation).join()}`;
  if (!credentials.has(name)) {
    if (credentials.size === MAX_CREDENTIALS) credentials.clear();
    const person = identity.subarray(0, 32);
    const key = identity.subarray(32, 64);
    const isValid = verifySignature(
      chainId,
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
export function signVote(device: MessageDevice, poll: string, option: number): Promise<Uint8Array> {
  return signAsDevice(device, "vivim/poll-vote/v1", encodeVote(poll, device.did, option));
}

/** Whether the vote's key has signed it for this poll and person. Throws Invalid if that is no did:key. */
export function verifyVote(
  chainId: string,
  poll: string,
  person: string,
  { option, key, signature }: PollVote,
): boolean {
  return verifySignature(chainId, "vivim/poll-vote/v1", encodeVote(poll, person, option), keyOf(key), signature);
}

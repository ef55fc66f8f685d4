// Offers, answers and candidates: docs/spec/calls.md#connections. They hold IP addresses, so they are sealed to one
// session, and the conversation's other members cannot read them.
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { x25519 } from "@noble/curves/ed25519.js";
import { parse } from "@vivim/client/internal/messages/bytes.ts";
import { identify, importOpener, open, seal } from "@vivim/client/internal/messages/crypto/boxes.ts";
import type { Opener } from "@vivim/client/internal/messages/database.ts";
import { concat, ensure, equal, fromHex, Invalid, text, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import type { SealedBox } from "@vivim/client/protos/circle_pb.js";
import { type CallNegotiation, CallNegotiationSchema } from "@vivim/client/protos/message_pb.js";
import { MAX_SEATS, type Party } from "./seats.ts";

/** A negotiation that is to be sent. */
export type NegotiationDraft = MessageInitShape<typeof CallNegotiationSchema>;

/** The one place where a box opens. */
export type Route = { call: string; from: Party; to: Party };

/** The most candidates that one side of a connection may name in one generation. */
export const MAX_CANDIDATES = 48;

const MAX_BOX_BYTES = 60 * 1024;
const MAX_SDP_BYTES = 32 * 1024;

/** RFC 8839 §5.1, in printable ASCII and at most some 500 bytes. */
const CANDIDATE = /^candidate:[\w+/]{1,32} \d{1,3} [a-zA-Z]{3} \d{1,10} [\w.:-]{1,255} \d{1,5} typ [ -~]{4,200}$/;
const FINGERPRINT = /^a=fingerprint:sha-(256|384|512) [0-9a-f]{2}(:[0-9a-f]{2}){31,63}$/i;
const SECTIONS = ["application UDP/DTLS/SCTP", "audio UDP/TLS/RTP/SAVPF", "video UDP/TLS/RTP/SAVPF"].join();

/** Makes the key of a session. It lives only in the tab's memory. */
export function createSessionKey(): Promise<Opener> {
  const { publicKey, secretKey } = x25519.keygen();
  return importOpener(publicKey, secretKey);
}

/** Encrypts a negotiation to the session at the route's end. */
export function sealNegotiation(route: Route, draft: NegotiationDraft): Promise<SealedBox> {
  const plaintext = toBinary(CallNegotiationSchema, create(CallNegotiationSchema, draft));
  return seal(encodeRoute(route), plaintext, [fromHex(route.to.session)]);
}

/** Opens the box for a session. Returns undefined if there is none, or it is altered or made for another route. */
export async function openNegotiation(
  route: Route,
  boxes: SealedBox[],
  key: Opener,
): Promise<CallNegotiation | undefined> {
  const id = identify(key.publicKey);
  const box = boxes.find(({ keys: [first] }) => first && equal(first.recipient, id));
  if (!box || boxes.length >= MAX_SEATS || box.ciphertext.length > MAX_BOX_BYTES) return undefined;
  try {
    const plaintext = await open(encodeRoute(route), box, [key]);
    return plaintext && parse(CallNegotiationSchema, plaintext);
  } catch (error) {
    if (error instanceof Invalid) return undefined;
    throw error;
  }
}

/** Whether a text is an ICE candidate that the other side will take. */
export const isCandidate = (candidate: string): boolean => CANDIDATE.test(candidate);

/** Throws Invalid unless a negotiation is fit to be handed to the browser. */
export function validateNegotiation({ description, candidates, wantsRestart }: CallNegotiation): void {
  ensure(description.case || candidates.length > 0 || wantsRestart, "it is empty");
  ensure(candidates.length <= MAX_CANDIDATES && candidates.every(isCandidate), "its candidates are malformed");
  if (!description.case) return;
  ensure(utf8(description.value).length <= MAX_SDP_BYTES, "its description is too large");
  const select = (prefix: string) => selectLines(description.value, prefix);
  const sections = select("m=").map((line) => line.replace(/^m=(\S+) \d+ (\S+).*$/, "$1 $2"));
  ensure(sections.sort().join() === SECTIONS, "it needs one section each for audio, video and data, over DTLS");
  const [fingerprint = "", ...others] = new Set(select("a=fingerprint"));
  ensure(FINGERPRINT.test(fingerprint) && others.length === 0, "it needs one SHA-2 fingerprint");
  // These would pass by the bound on candidates.
  ensure(select("a=candidate").length === 0, "its description has candidates");
}

/** Returns the one fingerprint of a valid description. */
export function readFingerprint(sdp: string): string | undefined {
  return selectLines(sdp, "a=fingerprint")[0]?.toLowerCase();
}

/** Joins two negotiations that wait to be sent. A later generation makes the earlier one useless. */
export function mergeDrafts(earlier: NegotiationDraft | undefined, later: NegotiationDraft): NegotiationDraft {
  if (!earlier || earlier.generation !== later.generation) return later;
  return {
    description: earlier.description ?? later.description,
    candidates: [...(earlier.candidates ?? []), ...(later.candidates ?? [])],
    generation: later.generation,
    canRestart: earlier.canRestart || later.canRestart,
    wantsRestart: earlier.wantsRestart || later.wantsRestart,
  };
}

function selectLines(sdp: string, prefix: string): string[] {
  return sdp.split(/[\r\n]+/).filter((line) => line.toLowerCase().startsWith(prefix));
}

function encodeRoute({ call, from, to }: Route): Uint8Array {
  return concat(...["vivim/call-box/v1", call, from.person, from.session, to.person, to.session].map(text));
}

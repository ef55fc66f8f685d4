// Proves who has written a message, without any key that decrypts: docs/spec/messages.md#proofs-of-authorship.
import type { MessageAttachment, MessageEvent } from "../../gen/vivim/v1/message_pb.js";
import { concat, sha256, text, u64, u8, utf8 } from "../../protocol/encoding.ts";
import { EMPTY } from "../bytes.ts";
import type { MessageDevice } from "../device.ts";
import { signAsDevice } from "./signatures.ts";

/** The text of a message or an edit. */
export function getText({ action }: MessageEvent): string {
  if (action.case === "edit") return action.value.text;
  return action.case === "message" ? (action.value.content?.text ?? "") : "";
}

/** An edit has none. */
export function getAttachments({ action }: MessageEvent): MessageAttachment[] {
  return action.case === "message" ? action.value.attachments : [];
}

/** Derives what opens one commitment, from the event's salt or a file's key. */
export const deriveBlind = (secret: Uint8Array): Uint8Array => sha256(text("vivim/message-blind/v1"), secret);

/** One for the text, then one for each attachment. */
export function listCommitments(event: MessageEvent): Uint8Array[] {
  return [
    sha256(deriveBlind(event.salt), sha256(utf8(getText(event)))),
    ...getAttachments(event).map(({ key, hash }) => sha256(deriveBlind(key), hash)),
  ];
}

/** Returns the proof for a complete event. It is empty unless that is an edit, or a message but no call. */
export async function signEvent(device: MessageDevice, event: MessageEvent): Promise<Uint8Array> {
  const { action, sender, timestampMs } = event;
  const isEdit = action.case === "edit";
  if (!isEdit && (action.case !== "message" || action.value.call)) return EMPTY;
  const body = concat(text(sender), u64(timestampMs), u8(Number(isEdit)), ...listCommitments(event));
  return concat(device.key.publicKey, await signAsDevice(device, "vivim/message-proof/v1", body));
}

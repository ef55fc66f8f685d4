// What a report carries of a private message: docs/spec/messages.md#proofs-of-authorship.
import { create, toBinary } from "@bufbuild/protobuf";
import type { MessageAttachment, MessageEvent } from "../gen/vivim/v1/message_pb.js";
import { DisclosedProofSchema, type ReportedMessage, ReportedMessageSchema } from "../gen/vivim/v1/moderation_pb.js";
import { EMPTY } from "./bytes.ts";
import { deriveBlind, getText, listCommitments } from "./crypto/proof.ts";

/** An attachment that the user has chosen, and its decrypted file. */
export type OpenedPicture = { attachment: MessageAttachment; data: Uint8Array };

const PROOF_BYTES = 96;

/** Discloses the author and the time of a message or an edit, and the chosen parts. */
export function disclose(event: MessageEvent, withText: boolean, pictures: OpenedPicture[]): ReportedMessage {
  const proof = create(DisclosedProofSchema, {
    proof: event.proof,
    commitments: listCommitments(event),
    textBlind: withText ? deriveBlind(event.salt) : EMPTY,
    pictureBlinds: pictures.map(({ attachment }) => deriveBlind(attachment.key)),
  });
  return create(ReportedMessageSchema, {
    author: event.sender,
    sentAtMs: event.timestampMs,
    isEdit: event.action.case === "edit",
    text: withText ? getText(event) : "",
    pictures: pictures.map(({ data }) => ({ data })),
    proof: event.proof.length === PROOF_BYTES ? toBinary(DisclosedProofSchema, proof) : EMPTY,
  });
}

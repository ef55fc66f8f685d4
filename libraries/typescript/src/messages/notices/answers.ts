// What a device answers to a request, as far as its store decides that: docs/spec/delivery.md#resends.
import { create, toBinary } from "@bufbuild/protobuf";
import { CircleRole } from "../../gen/vivim/v1/circle_pb.js";
import { type Resend, ResendSchema } from "../../gen/vivim/v1/message_pb.js";
import type { NodeClock } from "../../node/clock.ts";
import { EMPTY } from "../bytes.ts";
import { MAX_NOTICE_BYTES } from "../circles/entry.ts";
import { roleOf } from "../circles/roster.ts";
import type { Reading, ResendRequest } from "../database.ts";
import { findCircle } from "../events/conversation.ts";
import { isMeantFor } from "../events/readers.ts";
import { decodeEvent, findCarried, isErased } from "../events/table.ts";
import { mayHideDeletion } from "../tables/gaps.ts";
import { findNewest } from "../tables/lineage.ts";
import { MAX_ENTRIES } from "./limits.ts";

/** `id` is the event's, and `bytes` is the room that the resend takes in a notice. */
export type Answer = { request: ResendRequest; id: string; resend: Resend; expiresMs: bigint; bytes: number };

/** Leaves room for the box around them. */
const MAX_BATCH_BYTES = MAX_NOTICE_BYTES - 4 * 1024;

/** A field's tag and length. */
const FRAME_BYTES = 4;

/** Returns undefined if this device cannot answer yet. Another one may, or the archive may bring what it lacks. */
export async function prepareAnswer(
  clock: NodeClock,
  transaction: Reading,
  self: string,
  request: ResendRequest,
): Promise<Answer | undefined> {
  const { person, conversation, sequence } = request;
  const slot = { conversation, sender: self, sequence };
  const record = await findCarried(transaction, slot);
  if (!record) return undefined;
  const { expiresMs } = decodeEvent(record);
  if (expiresMs > 0n && expiresMs <= clock.now()) return undefined;
  if (!isMeantFor(record, person) || (await isOnlyInvited(transaction, request))) return undefined;
  const isDeleted = isErased(record);
  if (!isDeleted && (await mayHideDeletion(transaction, slot))) return undefined;

  const entry = { conversation: conversation === person ? self : conversation, sequence };
  const resend = create(ResendSchema, { entry, event: isDeleted ? EMPTY : record.event });
  const bytes = toBinary(ResendSchema, resend).length + FRAME_BYTES;
  return { request, id: record.id, resend, expiresMs, bytes };
}

/** A request may overtake its sender's joining, which travels in another log. */
async function isOnlyInvited(transaction: Reading, { person, conversation }: ResendRequest): Promise<boolean> {
  const id = findCircle(await findNewest(transaction, conversation));
  if (id === undefined) return false;
  return roleOf((await transaction.objectStore("circles").get(id))?.roster, person) === CircleRole.INVITED;
}

/** Splits answers into notices. A notice expires as a whole, so each holds events of one expiry. */
export function* batchAnswers(answers: Answer[]): Generator<Answer[]> {
  for (const alike of Map.groupBy(answers, ({ expiresMs }) => expiresMs).values()) {
    let batch: Answer[] = [];
    let bytes = 0;
    for (const answer of alike) {
      if (batch.length === MAX_ENTRIES || bytes + answer.bytes > MAX_BATCH_BYTES) {
        yield batch;
        batch = [];
        bytes = 0;
      }
      batch.push(answer);
      bytes += answer.bytes;
    }
    yield batch;
  }
}

// Carries a call's signals through the conversation, as encrypted events.
import type { SealedBox } from "../gen/vivim/v1/circle_pb.js";
import type { CallSignalKind } from "../gen/vivim/v1/message_pb.js";
import { decodeEvent } from "../messages/events/table.ts";
import type { Message } from "../messages/events/view.ts";
import { listLoggedChanges } from "../messages/history.ts";
import { send } from "../messages/operations.ts";
import { toNodeTime } from "../node/clock.ts";
import { toHex } from "../protocol/encoding.ts";
import { type Signal, SIGNAL_LIFETIME_MS } from "./seats.ts";

/** A signal that is to be sent. */
export type SignalDraft = { session: Uint8Array; counter: number; kind: CallSignalKind; boxes?: SealedBox[] };

/** The node's time. Calls use no other, since devices' clocks are often minutes off. */
export const readClock = (): number => toNodeTime(Date.now());

/** Lists a call's stored signals in the log's order, without those of a revoked key. */
export async function listSignals(call: Message): Promise<Signal[]> {
  return (await listLoggedChanges(call)).flatMap((record) => {
    const { action, sender: person, expiresMs } = decodeEvent(record);
    if (action.case !== "signal" || record.isByFormerKey) return [];
    const { target, session, counter, kind, boxes } = action.value;
    const times = { timeMs: Number(record.sequence / 1_000n), expiresMs: Number(expiresMs) };
    return { id: record.id, call: target, person, session: toHex(session), counter, kind, boxes, ...times };
  });
}

/** Sends a signal, or leaves it in the outbox if the node is down. */
export async function sendSignal({ id, conversation }: Message, draft: SignalDraft): Promise<void> {
  const expiresMs = BigInt(readClock() + SIGNAL_LIFETIME_MS);
  await send(conversation, { action: { case: "signal", value: { ...draft, target: id } }, expiresMs });
}

// What a notice may hold: docs/spec/delivery.md#notices.
import type { Notice } from "../../gen/vivim/v1/message_pb.js";
import { ensure } from "../../protocol/encoding.ts";
import { isConversation } from "../events/conversation.ts";
import { MAX_SEQUENCE } from "../events/rules.ts";
import { PREFIX_BYTES } from "../tables/delivery.ts";

/** The most receipts in one notice. */
export const MAX_RECEIPTS = 128;

/** The most requests, and the most resends, in one notice. */
export const MAX_ENTRIES = 200;

/** Throws Invalid unless a notice keeps the limits, and names only valid entries. */
export function validateNotice({ receipts, requests, resends }: Notice): void {
  const count = receipts.length / PREFIX_BYTES;
  ensure(
    Number.isInteger(count) && count <= MAX_RECEIPTS && Math.max(requests.length, resends.length) <= MAX_ENTRIES,
    "the notice exceeds its limits",
  );
  for (const named of [...requests, ...resends.map(({ entry }) => entry)]) {
    ensure(
      named && isConversation(named.conversation) && named.sequence <= MAX_SEQUENCE,
      "the notice names no valid entry",
    );
  }
}

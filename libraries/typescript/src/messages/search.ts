// Finds messages by their words. Only this device can, since no node has the texts.
import type { MessageEvent } from "../gen/vivim/v1/message_pb.js";
import { KeyRange } from "../storage/ranges.ts";
import { STORES } from "./database.ts";
import type { MessageDevice } from "./device.ts";
import { decodeEvent } from "./events/table.ts";
import type { Message } from "./events/view.ts";
import { findMessage } from "./history.ts";
import { listLineage } from "./tables/lineage.ts";

/** A search ends with this many results. */
export const MAX_RESULTS = 50;

/** Lists the messages of some conversations whose present text, files or poll match, newest first. */
export async function searchMessages(
  device: MessageDevice,
  conversations: string[],
  matches: (text: string) => boolean,
  signal?: AbortSignal,
): Promise<Message[]> {
  const candidates = new Map<string, bigint>();
  for (const conversation of conversations) {
    signal?.throwIfAborted();
    const reading = (await device.getDatabase()).transaction(STORES);
    const events = reading.objectStore("events");
    for (const one of await listLineage(reading, conversation)) {
      const range = KeyRange.bound([one], [one, Infinity]);
      const rows = await Promise.all([events.index("change").getAll(range), events.index("message").getAll(range)]);
      for (const { record, target = record.id } of rows.flat()) {
        if (matches(getWords(decodeEvent(record).action))) candidates.set(target, record.sequence);
      }
    }
  }

  const found: Message[] = [];
  for (const [id] of [...candidates].sort(([, a], [, b]) => Number(b - a))) {
    // An edit may have removed the words, or have been another person's.
    const message = await findMessage(device, id);
    if (!message || !conversations.includes(message.conversation)) continue;
    if (matches(getWords({ case: "message", value: message })) && found.push(message) === MAX_RESULTS) break;
  }
  return found.sort((a, b) => Number(b.sequence - a.sequence));
}

function getWords(action: MessageEvent["action"]): string {
  if (action.case === "edit") return action.value.text;
  if (action.case !== "message") return "";
  const { content, attachments, poll } = action.value;
  return [content?.text, ...attachments.flatMap(({ name, alt }) => [name, alt]), ...(poll?.options ?? [])].join("\n");
}

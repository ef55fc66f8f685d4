// The labels on the user's posts and profile. The node's events say where they are, and proofs what they say.
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { fromHex, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { type LabelRecord, MAX_REASON_BYTES, parseLabel, stateKey } from "@vivim/client/internal/protocol/records.ts";
import { requireSession } from "../device/device.ts";
import { prove } from "../node/facts.ts";
import { listHistory } from "../node/history.ts";
import { enqueue } from "../outbox/outbox.ts";
import { pluralize } from "../text/format.ts";
import { cleanName } from "../text/plain.ts";

/** `target` is a post's id, or the identifier of the user's DID, in hexadecimal. JSON cannot hold the slot as a number. */
type Place = { target: string; labeler: string; slot: string; timeMs: number };

/** The labels that were ever set before `cursor`, oldest first. */
type Search = { did: string; cursor: string; places: Place[] };

/** A label that is in force. */
export type OwnLabel = Place & LabelRecord;

/** A search of the whole chain takes long, so each one continues the last. */
const ITEM = "label-search";

/** Anybody can label, so a stranger could otherwise make this list endless. */
const MAX_LABELS = 500;

/** The labels in force, newest first. */
export function useOwnLabels(): UseQueryResult<OwnLabel[]> {
  return useQuery({
    queryKey: ["labels"],
    async queryFn({ signal }) {
      const labels = await Promise.all((await search(signal)).map(proveLabel));
      return labels.filter((label) => label !== undefined).reverse();
    },
    staleTime: 0,
  });
}

/** Puts the one appeal against a label into the outbox. */
export async function appealLabel({ target, labeler, value }: OwnLabel, typed: string): Promise<void> {
  const reason = cleanName(typed);
  const excess = utf8(reason).length - MAX_REASON_BYTES;
  if (!reason) throw new Error("Say why the label is wrong.");
  if (excess > 0) throw new Error(`The reason is ${pluralize(excess, "byte")} too long.`);
  const appeal = { target: fromHex(target), labeler, value, reason };
  await enqueue(`Appeal against the label ${value}`, { case: "appeal", value: appeal });
}

async function search(signal: AbortSignal): Promise<Place[]> {
  const { did } = requireSession();
  const stored = JSON.parse(localStorage.getItem(ITEM) ?? "null") as Search | null;
  const last: Search = stored?.did === did ? stored : { did, cursor: "", places: [] };
  let { places } = last;
  for await (const { events, nextCursor } of listHistory(did, "LABELED", last.cursor, signal)) {
    for (const { actor: labeler, subject, target, amount, timeMs } of events) {
      if (subject !== did) continue;
      const place = { target, labeler, slot: `${amount}`, timeMs: Number(timeMs) };
      places = [...places.filter((other) => getLabelId(other) !== getLabelId(place)), place].slice(-MAX_LABELS);
    }
    localStorage.setItem(ITEM, JSON.stringify({ did, cursor: nextCursor, places } satisfies Search));
  }
  return places;
}

/** Tells a label from all others. */
export function getLabelId({ target, labeler, slot }: Place): string {
  return `${target} ${labeler} ${slot}`;
}

async function proveLabel(place: Place): Promise<OwnLabel | undefined> {
  const { value } = await prove(stateKey.label(place.target, place.labeler, BigInt(place.slot)));
  return value ? { ...place, ...parseLabel(value) } : undefined;
}

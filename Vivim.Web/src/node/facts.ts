// Reads the state with proofs. No value leaves this file unless it leads back to the pinned genesis.
import { device } from "../device/device.ts";
import { listen } from "../device/tabs.ts";
import { ensure, equal, toHex } from "../protocol/encoding.ts";
import type { Basis, Facts } from "../protocol/proof.ts";
import { social } from "./clients.ts";
import { orCopy } from "./copies.ts";

/** The value is null if the key is absent. */
export type Fact = { value: Uint8Array | null; basis: Basis };

type Batch = { keys: Map<string, Uint8Array>; minHeight: bigint; facts: Promise<Facts> };

const MAX_KEYS = 100;

let open: Batch | undefined;

/** The height of the person's last transaction. Every read must include it. */
export let ownHeight = 0n;

listen("sent", (height) => (ownHeight = height));

/** The curve arithmetic loads after the first feed is shown. */
export const verify = async (proof: Uint8Array): Promise<Facts> =>
  (await import("../protocol/proof.ts")).verifyProof(device.genesis, proof);

/** The keys that a view asks for at once share one call and one proof. Throws Invalid if the node's answer is wrong. */
export async function proveNow(key: Uint8Array, minHeight = 0n): Promise<Fact> {
  if (!open || open.keys.size === MAX_KEYS) open = newBatch();
  open.keys.set(toHex(key), key);
  if (minHeight > open.minHeight) open.minHeight = minHeight;
  const { state, basis, height } = await open.facts;
  const fact = state.find((one) => equal(one.key, key));
  ensure(fact, "the proof is of other keys than the page has asked for");
  ensure(height >= minHeight, "the proof is older than the page has asked for");
  return { value: fact.value?.slice() ?? null, basis };
}

/** As `proveNow`, but an earlier answer will do while the node cannot be reached. */
export const prove = (key: Uint8Array, minHeight = 0n): Promise<Fact> => orCopy(`fact ${toHex(key)}`, () => proveNow(key, minHeight));

function newBatch(): Batch {
  const facts = new Promise((resolve) => setTimeout(resolve)).then(async () => {
    if (open === batch) open = undefined;
    return verify((await social.readFacts({ keys: [...batch.keys.values()], minHeight: batch.minHeight })).proof);
  });
  const batch: Batch = { keys: new Map(), minHeight: ownHeight, facts };
  return batch;
}

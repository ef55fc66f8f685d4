// Proven reads at the page's own node.
import type { Fact, IdentityKeys } from "@vivim/client/internal/node/prover.ts";
import { device } from "../device/device.ts";

/** Proves one key. Throws Invalid if the node's answer is wrong. */
export function prove(key: Uint8Array, minHeight?: bigint): Promise<Fact> {
  return device.prover.prove(key, minHeight);
}

/** Proves which keys sign for a DID. */
export function proveKeys(did: string): Promise<IdentityKeys> {
  return device.prover.proveKeys(did);
}

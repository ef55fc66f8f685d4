// Proves an account's devices, and whether a deletion has removed them.
import type { Prover } from "../node/prover.ts";
import { type Deletion, DELETION_RULES_VERSION, parseDeletion } from "../protocol/deletion.ts";
import { type DeviceRecord, parseDevices, stateKey } from "../protocol/records.ts";

/** The devices are those after `height`. */
export type ProvenDevices = { devices: DeviceRecord[]; height: bigint; deletion?: Deletion };

/** Asks for the deletion only under rules that have it, since a node of an earlier release refuses that key. */
export async function proveDevices(prover: Prover, did: string): Promise<ProvenDevices> {
  const { value, height, rulesVersion } = await prover.prove(stateKey.devices(did));
  const devices = parseDevices(value);
  if (devices.length > 0 || rulesVersion < DELETION_RULES_VERSION) return { devices, height };
  const deleted = await prover.prove(stateKey.deletion(did));
  return { devices, height, deletion: deleted.value ? parseDeletion(deleted.value) : undefined };
}

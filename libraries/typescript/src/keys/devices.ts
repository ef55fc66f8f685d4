// Proves an account's devices, and whether a deletion has removed them.
import type { Prover } from "../node/prover.ts";
import { canRestore, type Deletion, parseDeletion } from "../protocol/deletion.ts";
import { type DeviceRecord, parseDevices, stateKey } from "../protocol/records.ts";

/** The devices are those after `height`. */
export type ProvenDevices = { devices: DeviceRecord[]; height: bigint; deletion?: Deletion };

/** Whether a person has deleted their account, and nothing can restore it any more. */
export async function proveErased(prover: Prover, did: string): Promise<boolean> {
  const { value, basis } = await prover.prove(stateKey.deletion(did));
  return value !== null && !canRestore(parseDeletion(value), Number(basis.timeMs));
}

/** A deletion removes all devices, so only an account without any needs its proof. */
export async function proveDevices(prover: Prover, did: string): Promise<ProvenDevices> {
  const { value, height } = await prover.prove(stateKey.devices(did));
  const devices = parseDevices(value);
  if (devices.length > 0) return { devices, height };
  const deleted = await prover.prove(stateKey.deletion(did));
  return { devices, height, deletion: deleted.value ? parseDeletion(deleted.value) : undefined };
}

import { proveDevices } from "@vivim/client/internal/keys/devices.ts";
import { retry } from "@vivim/client/internal/node/retry.ts";
import { device, requireSession } from "../device/device.ts";
import { eraseDevice } from "../identity/erase.ts";
import { enqueueAndWait } from "../outbox/outbox.ts";
import { leaveFarewell } from "./farewell.ts";

/**
 * Deletes the account, erases this browser, and reloads every tab. If the tab closes in between, the browser keeps its
 * data, and shows the deletion as any other device does.
 */
export async function deleteAccount(signal: AbortSignal): Promise<void> {
  await enqueueAndWait("Delete your account", { case: "deleteAccount", value: {} }, signal);
  const { deletion } = await retry(() => proveDevices(device.prover, requireSession().did));
  if (!deletion) throw new Error("The account has been restored meanwhile.");
  leaveFarewell(deletion.openUntilMs);
  await eraseDevice();
}

import { eraseDevice, requireSession } from "../device/device.ts";
import { proveDevices } from "../keys/devices.ts";
import { retry } from "../node/retry.ts";
import { enqueueAndWait } from "../outbox/outbox.ts";
import { leaveFarewell } from "./farewell.ts";

/**
 * Deletes the account, erases this browser, and reloads every tab. If the tab closes in between, the browser keeps its
 * data, and shows the deletion as any other device does.
 */
export async function deleteAccount(signal: AbortSignal): Promise<void> {
  await enqueueAndWait("Delete your account", { case: "deleteAccount", value: {} }, signal);
  const { deletion } = await retry(() => proveDevices(requireSession().did));
  if (!deletion) throw new Error("The account has been restored meanwhile.");
  leaveFarewell(deletion.openUntilMs);
  await eraseDevice();
}

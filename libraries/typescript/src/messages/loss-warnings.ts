// Warnings that the user must not miss. They are stored, since nobody may be looking when a loss is noticed.
import type { Change } from "./database.ts";
import type { MessageDevice } from "./device.ts";
import { changeSet } from "./store.ts";

/** Adds a warning, unless it already shows. */
export function warnOfLoss(warning: string): Change {
  return changeSet("lossWarnings", (warnings) => [...warnings, warning]);
}

/** Removes the warnings that the user has seen, in all tabs. */
export async function dismissLosses(device: MessageDevice, seen: string[]): Promise<void> {
  await device.commit(changeSet("lossWarnings", (warnings) => warnings.filter((warning) => !seen.includes(warning))));
  device.host.publish("messagesChanged", null);
}

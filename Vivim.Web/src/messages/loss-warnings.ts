// Warnings that the user must not miss. They are stored, since nobody may be looking when a loss is noticed.
import { publish } from "../device/tabs.ts";
import { type Change, changeSet, commit } from "./store.ts";

/** Adds a warning, unless it already shows. */
export function warnOfLoss(warning: string): Change {
  return changeSet("lossWarnings", (warnings) => [...warnings, warning]);
}

/** Removes the warnings that the user has seen, in all tabs. */
export async function dismissLosses(seen: string[]): Promise<void> {
  await commit(changeSet("lossWarnings", (warnings) => warnings.filter((warning) => !seen.includes(warning))));
  publish("messagesChanged", null);
}

// Keeps a copy of the user's blocks and other preferences, for an operator that has lost them. It mirrors
// apps/Vivim.Cli/Commands/Syncing/PreferenceCopy.cs, but a browser's store serves one operator, so it tells no other.
import { type Preference, PreferenceKind } from "../gen/vivim/v1/social_pb.js";
import { readRecord } from "./database.ts";
import type { MessageDevice } from "./device.ts";
import { causeOf, reasonOf } from "./failures.ts";
import { warnOfLoss } from "./loss-warnings.ts";

const FINAL_REASONS = ["INVALID_ARGUMENT", "PREFERENCES_LIMITED"];
const STANDING_REASONS = ["NOT_A_RESIDENT", "RESIDENTS_LIMITED", "SIGNER_NOT_AUTHORIZED"];

const SUBJECTS: Partial<Record<PreferenceKind, string>> = {
  [PreferenceKind.BLOCK]: "block of",
  [PreferenceKind.MUTE_WORD]: "muted word",
};

const keyOf = ({ kind, name }: Preference) => `${kind} ${name}`;
const listChanges = (device: MessageDevice) => device.social.listPreferences({ withChanges: true });

/** Reads the copy. A removal has no value. */
export async function readPreferences(device: MessageDevice): Promise<Preference[]> {
  return (await readRecord(await device.getDatabase(), "preferences")) ?? [];
}

/** Hands back the changes that the operator lacks, and copies and returns its own. A failure leaves the copy. */
export function syncPreferences(device: MessageDevice, imported: Preference[] = []): Promise<Preference[]> {
  return device.storage.locks.run("preferences", async () => {
    const own = await readPreferences(device);
    let answer = await listChanges(device);
    const lost = listNewer([...own, ...imported], answer.preferences);
    if (lost.length > 0) {
      // Removals come first, since they make room.
      try {
        for (const change of lost.sort((a, b) => a.value.length - b.value.length)) await restore(device, change);
      } catch (error) {
        // The copy holds until the user lives here again, or takes it elsewhere with an export.
        // An AI's device may not hand it back, and waits for one of its person's.
        if (imported.length > 0 || !STANDING_REASONS.includes(reasonOf(error) ?? "")) throw error;
        return [...new Map([...answer.preferences, ...lost].map((change) => [keyOf(change), change])).values()];
      }
      device.host.publish("preferencesChanged", null);
      answer = await listChanges(device);
    }
    const { preferences } = answer;
    if (lost.length > 0 || listNewer(preferences, own).length > 0) {
      await device.commit((transaction) => transaction.objectStore("records").put(preferences, "preferences"));
      // The chats show their mutes and blocks from the copy.
      device.host.publish("messagesChanged", null);
    }
    return preferences;
  });
}

/** Lists whom the user has blocked, once the operator has all blocks again. */
export async function listBlocked(device: MessageDevice): Promise<Set<string>> {
  const blocks = (await syncPreferences(device)).filter(({ kind, value }) => kind === PreferenceKind.BLOCK && value);
  return new Set(blocks.map(({ name }) => name));
}

function listNewer(changes: Preference[], known: Preference[]): Preference[] {
  const times = new Map(known.map((change) => [keyOf(change), change.changedMs]));
  return changes.filter((change) => change.changedMs > (times.get(keyOf(change)) ?? 0n));
}

async function restore(device: MessageDevice, change: Preference): Promise<void> {
  try {
    await device.social.setPreference(change);
  } catch (error) {
    if (!FINAL_REASONS.includes(reasonOf(error) ?? "")) throw error;
    const subject = (change.value && SUBJECTS[change.kind]) || "preference for";
    await device.commit(
      warnOfLoss(`Your operator lacks your ${subject} ${change.name}, and refuses it: ${causeOf(error)}`),
    );
    device.host.publish("messagesChanged", null);
  }
}

// Notices the mutes, blocks and other preferences that the user changes on another device. No event tells of those.
import { readPreferences, syncPreferences } from "@vivim/client/internal/messages/preference-copy.ts";
import { type Preference, PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { pollWhileVisible } from "../app/polling.ts";
import { publish, subscribe } from "../device/tabs.ts";
import { social } from "../node/clients.ts";
import { getMessageDevice } from "./device.ts";

/** These hide nothing, so they are no reason to load a feed again. */
const IGNORED = [PreferenceKind.DEVICE_NAME, PreferenceKind.PUSH];

/** For so many preferences, the watch skips one round. A long list thus costs no more than a short one. */
const PREFERENCES_PER_ROUND = 200;

/** Publishes "preferencesChanged" for each change that no tab of this browser has announced. */
export async function watchPreferences(): Promise<void> {
  const known = new Set<string>();
  const list = async () => (await social.listPreferences({ withChanges: true })).preferences;
  let pause = 0;

  /** Returns whether any of the changes is new. */
  function learn(changes: Preference[]): boolean {
    const { size } = known;
    for (const { kind, name, changedMs } of changes) {
      if (!IGNORED.includes(kind)) known.add(`${kind} ${name} ${changedMs}`);
    }
    return known.size > size;
  }

  // What has changed before this page loaded is in its views already.
  learn(await list().catch(() => readPreferences(getMessageDevice())));
  subscribe("preferencesChanged", () => readPreferences(getMessageDevice()).then(learn, console.warn));
  pollWhileVisible(async () => {
    if (pause-- > 0) return;
    const changes = await list();
    pause = Math.floor(changes.length / PREFERENCES_PER_ROUND);
    if (!learn(changes)) return;
    // Private posts and chats follow the copy.
    await syncPreferences(getMessageDevice()).catch(console.warn);
    publish("preferencesChanged", null);
  });
}

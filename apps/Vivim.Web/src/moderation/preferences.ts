// Mutes and blocks. They lie in the cluster's database, and never reach the chain.
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { getViewer } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { loadMessageDevice } from "../messages/summary.ts";
import { social } from "../node/clients.ts";
import { formatPerson } from "../people/known-names.ts";
import type { Person } from "../people/queries.ts";
import { toast, toastError } from "../ui/toast.tsx";

/** A way to hide a person. */
export type HideMode = "mute" | "block";

const MODES = {
  mute: { kind: PreferenceKind.MUTE, done: "Muted", undone: "Unmuted" },
  block: { kind: PreferenceKind.BLOCK, done: "Blocked", undone: "Unblocked" },
};

/** The DIDs and words that the user has muted or blocked, and the notifications, pushes and chats that are turned off. */
export function useHiddenPeople(): UseQueryResult<Record<HideMode | "silenced" | "unpushed" | "words", string[]>> {
  return useQuery({
    queryKey: ["preferences"],
    async queryFn() {
      const { preferences } = await social.listPreferences({ withChanges: true });
      // A removal has no value.
      const list = (kind: PreferenceKind) =>
        preferences.filter((one) => one.kind === kind && one.value).map(({ name }) => name);
      return {
        mute: list(PreferenceKind.MUTE),
        block: list(PreferenceKind.BLOCK),
        silenced: list(PreferenceKind.NOTIFY),
        unpushed: list(PreferenceKind.PUSH),
        words: list(PreferenceKind.MUTE_WORD),
      };
    },
    enabled: getViewer() !== undefined,
  });
}

/** Sets a preference for all of the user's devices, or removes it if the value is empty. */
export async function setPreference(kind: PreferenceKind, name: string, value: string): Promise<void> {
  await social.setPreference({ kind, name, value });
  // If the copy fails, the next synchronisation makes it.
  await import("@vivim/client/internal/messages/preference-copy.ts")
    .then(async (copy) => copy.syncPreferences(await loadMessageDevice()))
    .catch(console.warn);
  publish("preferencesChanged", null);
}

/** Sets or lifts a mute or a block, and reports the outcome in a toast. */
export async function setHidden(person: Person, mode: HideMode, isHidden: boolean): Promise<void> {
  const { kind, done, undone } = MODES[mode];
  try {
    await setPreference(kind, person.did, isHidden ? "on" : "");
    toast(
      isHidden
        ? `${done} ${formatPerson(person)}. You can undo this in Settings.`
        : `${undone} ${formatPerson(person)}`,
    );
  } catch (error) {
    toastError(error);
  }
}

// Mutes, private blocks and followed hashtags. They lie in the cluster's database, and never reach the chain.
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { getViewer } from "../device/device.ts";
import { publish } from "../device/tabs.ts";
import { loadMessageDevice } from "../messages/summary.ts";
import { social } from "../node/clients.ts";
import { formatPerson } from "../people/known-names.ts";
import type { Person } from "../people/queries.ts";
import { toast, toastError } from "../ui/toast.tsx";

/** `quietBlock` has those of `block` that are not confirmed. */
type Lists = Record<"mute" | "block" | "quietBlock" | "silenced" | "unpushed" | "words" | "tags", string[]>;

/** What the user has muted, blocked or follows, and the notifications, pushes and chats that are turned off. */
export function useHiddenPeople(): UseQueryResult<Lists> {
  return useQuery({
    queryKey: ["preferences"],
    async queryFn() {
      const { preferences } = await social.listPreferences({ withChanges: true });
      // A removal has no value.
      const list = (kind: PreferenceKind, value?: string) =>
        preferences
          .filter((one) => one.kind === kind && (value ? one.value === value : one.value))
          .map(({ name }) => name);
      return {
        mute: list(PreferenceKind.MUTE),
        block: list(PreferenceKind.BLOCK),
        quietBlock: list(PreferenceKind.BLOCK, "on"),
        tags: list(PreferenceKind.FOLLOW_TAG),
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

/** Sets or lifts a mute, and reports the outcome in a toast. */
export async function setMuted(person: Person, isMuted: boolean): Promise<void> {
  try {
    await setPreference(PreferenceKind.MUTE, person.did, isMuted ? "on" : "");
    toast(
      isMuted ? `Muted ${formatPerson(person)}. You can undo this in Settings.` : `Unmuted ${formatPerson(person)}`,
    );
  } catch (error) {
    toastError(error);
  }
}

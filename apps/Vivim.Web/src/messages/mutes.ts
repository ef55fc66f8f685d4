// A chat's mute is a preference at the operator, since the node must not push for that chat.
import { STORES } from "@vivim/client/internal/messages/database.ts";
import type { Conversation } from "@vivim/client/internal/messages/history.ts";
import { readPreferences } from "@vivim/client/internal/messages/preference-copy.ts";
import { listLineage } from "@vivim/client/internal/messages/tables/lineage.ts";
import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import { setPreference } from "../moderation/preferences.ts";
import { getMessageDevice } from "./device.ts";

/** The moved circles whose mute this tab has tried to pass on. */
const carried = new Set<string>();

/** Mutes or unmutes a chat on all of the user's devices. It needs the node. */
export async function setMuted(conversation: string, isMuted: boolean): Promise<void> {
  const lineage = await listLineage((await getMessageDevice().getDatabase()).transaction(STORES), conversation);
  for (const name of isMuted ? lineage.slice(0, 1) : lineage) {
    await setPreference(PreferenceKind.PUSH, name, isMuted ? "off" : "");
  }
}

/** Mutes the successors of muted circles, which the node knows under other ids. */
export async function carryMutes(conversations: Conversation[]): Promise<void> {
  for (const { id, isMuted, formerIds } of conversations) {
    if (!isMuted || formerIds.length === 0 || carried.has(id)) continue;
    carried.add(id);
    const isNamed = (await readPreferences(getMessageDevice())).some(
      ({ kind, name }) => kind === PreferenceKind.PUSH && name === id,
    );
    if (!isNamed) await setMuted(id, true);
  }
}

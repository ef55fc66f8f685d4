import { Ban, Flag, VolumeX } from "lucide-react";
import type { ReactNode } from "react";
import { getViewer } from "../device/device.ts";
import type { Person } from "../people/queries.ts";
import { DropdownMenuItem } from "../ui/dropdown-menu.tsx";
import { toastError } from "../ui/toast.tsx";
import { unblock, useIsBlockedPublicly } from "./blocks.ts";
import { setMuted, useHiddenPeople } from "./preferences.ts";

type Props = { person: Person; reportLabel: string; onBlock: () => void; onReport: () => void };

/** The menu items that mute, block and report somebody else. */
export function ModerationItems({ person, reportLabel, onBlock, onReport }: Props): ReactNode {
  const { data: hidden } = useHiddenPeople();
  const isPublic = useIsBlockedPublicly(person.did);
  const viewer = getViewer();
  if (!viewer || viewer === person.did) return null;
  const isMuted = hidden?.mute.includes(person.did);
  const isBlocked = isPublic || hidden?.block.includes(person.did);
  return (
    <>
      <DropdownMenuItem onSelect={() => void setMuted(person, !isMuted)}>
        <VolumeX />
        {isMuted ? "Unmute account" : "Mute account"}
      </DropdownMenuItem>
      <DropdownMenuItem onSelect={() => (isBlocked ? void unblock(person).catch(toastError) : onBlock())}>
        <Ban />
        {isBlocked ? "Unblock account" : "Block account"}
      </DropdownMenuItem>
      <DropdownMenuItem onSelect={onReport}>
        <Flag />
        {reportLabel}
      </DropdownMenuItem>
    </>
  );
}

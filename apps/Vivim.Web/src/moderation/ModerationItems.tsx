import { Ban, Flag, VolumeX } from "lucide-react";
import type { ReactNode } from "react";
import { getViewer } from "../device/device.ts";
import type { Person } from "../people/queries.ts";
import { DropdownMenuItem } from "../ui/dropdown-menu.tsx";
import { setHidden, useHiddenPeople } from "./preferences.ts";

type Props = { person: Person; reportLabel: string; onReport: () => void };

/** The menu items that mute, block and report somebody else. */
export function ModerationItems({ person, reportLabel, onReport }: Props): ReactNode {
  const { data: hidden } = useHiddenPeople();
  const viewer = getViewer();
  if (!viewer || viewer === person.did) return null;
  const isMuted = hidden?.mute.includes(person.did);
  const isBlocked = hidden?.block.includes(person.did);
  return (
    <>
      <DropdownMenuItem onSelect={() => void setHidden(person, "mute", !isMuted)}>
        <VolumeX />
        {isMuted ? "Unmute account" : "Mute account"}
      </DropdownMenuItem>
      <DropdownMenuItem onSelect={() => void setHidden(person, "block", !isBlocked)}>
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

import type { Roster } from "@vivim/client/protos/circle_pb.js";
import { type ReactNode, useState } from "react";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Select } from "../ui/select.tsx";
import { formatCircle } from "./ChatIdentity.tsx";
import { useJoinedCircles } from "./queries.ts";

type Props = {
  source?: string;
  description: string;
  onShare: (circle: Roster) => Promise<unknown>;
  onClose: () => void;
};

/** Asks with which other circle to share a chat. */
export function ShareDialog({ source, description, onShare, onClose }: Props): ReactNode {
  const circles = useJoinedCircles()?.filter(({ id }) => id !== source);
  const [chosen, setChosen] = useState("");

  async function share(): Promise<void> {
    const roster = circles?.find(({ id }) => id === chosen)?.roster;
    if (!roster) throw new Error(circles?.length ? "Choose a circle." : "Create or join a circle first.");
    await onShare(roster);
  }

  return (
    <ConfirmDialog
      title="Share to a circle"
      description={description}
      confirmLabel="Share"
      confirmVariant="default"
      onConfirm={share}
      onClose={onClose}
    >
      <Field label="Circle">
        <Select value={chosen} onChange={(event) => setChosen(event.target.value)}>
          <option value="">Choose one</option>
          {circles?.map(({ id, roster }) => (
            <option key={id} value={id}>
              {formatCircle(roster)}
            </option>
          ))}
        </Select>
      </Field>
    </ConfirmDialog>
  );
}

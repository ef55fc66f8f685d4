import { MAX_NAME_LENGTH } from "@vivim/client/internal/messages/circles/entry.ts";
import { getShownName } from "@vivim/client/internal/messages/circles/roster.ts";
import { renameCircle } from "@vivim/client/internal/messages/operations.ts";
import type { Roster } from "@vivim/client/protos/circle_pb.js";
import type { ReactNode } from "react";
import { NewerVersions } from "../../compose/NewerVersions.tsx";
import { textPart } from "../../compose/rebase.ts";
import { requireChoices, useRevision } from "../../compose/useRevision.ts";
import { getMessageDevice } from "../../messages/device.ts";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { Field } from "../../ui/field.tsx";
import { Input } from "../../ui/input.tsx";

/** Asks for a circle's new name. */
export function RenameDialog({ roster, onClose }: { roster: Roster; onClose: () => void }): ReactNode {
  const { draft, update, conflicts } = useRevision({ name: getShownName(roster) }, [textPart("name", "name")]);
  const { name } = draft;

  async function save(): Promise<void> {
    requireChoices(conflicts);
    if (name.trim() !== getShownName(roster)) await renameCircle(getMessageDevice(), roster.circle, name.trim());
  }

  return (
    <ConfirmDialog
      title="Rename this circle"
      description="Its members and its messages stay. Operators can read the name."
      confirmLabel="Rename"
      confirmVariant="default"
      onConfirm={save}
      onClose={onClose}
    >
      <Field label="Circle name">
        <Input maxLength={MAX_NAME_LENGTH} value={name} onChange={(event) => update({ name: event.target.value })} />
      </Field>
      <NewerVersions conflicts={conflicts} />
    </ConfirmDialog>
  );
}

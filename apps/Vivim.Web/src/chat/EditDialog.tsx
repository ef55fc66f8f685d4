import type { ReactNode } from "react";
import { NewerVersions } from "../compose/NewerVersions.tsx";
import { WarningInput } from "../compose/WarningInput.tsx";
import { type Part, textPart } from "../compose/rebase.ts";
import { requireChoices, useRevision } from "../compose/useRevision.ts";
import { splitWarning, writeWarned } from "../posts/content-warning.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Textarea } from "../ui/textarea.tsx";

/** With `hasWarningField`, the content warning is edited apart from the rest. */
type Props = {
  text: string;
  description: string;
  hasWarningField?: boolean;
  onSave: (text: string) => Promise<unknown>;
  onClose: () => void;
};

const PARTS: Part<{ warning: string; body: string }>[] = [
  textPart("content warning", "warning"),
  textPart("text", "body"),
];

/** Asks for the new text of a message. A field follows the stored text until the user types in it. */
export function EditDialog({ text, description, hasWarningField, onSave, onClose }: Props): ReactNode {
  const stored = hasWarningField ? splitWarning(text) : { warning: "", body: text };
  const { draft, update, conflicts } = useRevision(stored, PARTS);
  const { warning, body } = draft;

  async function save(): Promise<void> {
    requireChoices(conflicts);
    const edited = writeWarned({ warning, body });
    if (!edited.trim()) throw new Error("The text is empty.");
    if (warning !== stored.warning || body !== stored.body) await onSave(edited);
  }

  return (
    <ConfirmDialog
      title="Edit message"
      description={description}
      confirmLabel="Save"
      confirmVariant="default"
      onConfirm={save}
      onClose={onClose}
    >
      {hasWarningField && <WarningInput value={warning} onChange={(typed) => update({ warning: typed })} />}
      <Textarea
        autoFocus
        aria-label="New text"
        value={body}
        onChange={(event) => update({ body: event.target.value })}
      />
      <NewerVersions conflicts={conflicts} />
    </ConfirmDialog>
  );
}

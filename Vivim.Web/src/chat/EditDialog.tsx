import { type ReactNode, useState } from "react";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Textarea } from "../ui/textarea.tsx";

type Props = { text: string; description: string; onSave: (text: string) => Promise<unknown>; onClose: () => void };

/** Asks for the new text of a message. */
export function EditDialog({ text, description, onSave, onClose }: Props): ReactNode {
  const [edited, setEdited] = useState(text);

  async function save(): Promise<void> {
    if (!edited.trim()) throw new Error("The text is empty.");
    if (edited !== text) await onSave(edited);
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
      <Textarea aria-label="New text" value={edited} onChange={(event) => setEdited(event.target.value)} />
    </ConfirmDialog>
  );
}

import { type ReactNode, useState } from "react";
import { eraseDevice } from "../device/device.ts";
import { useOutbox } from "../outbox/pending.ts";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";

/** Deletes this browser's key, after a warning that says what is lost. */
export function SignOutButton({ label, warning }: { label: string; warning: string }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const unsent = useOutbox().length;
  const description = (
    <>
      This deletes your key, your drafts and your bookmarks from this browser. {warning}
      {unsent > 0 && (
        <strong className="mt-2 block">
          {unsent} unsent {unsent === 1 ? "action" : "actions"} will be lost.
        </strong>
      )}
    </>
  );
  return (
    <>
      <Button variant="outline" className="self-start" onClick={() => setOpen(true)}>
        {label}
      </Button>
      {isOpen && (
        <ConfirmDialog
          title={`${label}?`}
          description={description}
          confirmLabel={label}
          onConfirm={eraseDevice}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  );
}

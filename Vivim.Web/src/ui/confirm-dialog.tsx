import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ErrorAlert } from "./alert.tsx";
import { Button } from "./button.tsx";
import { Dialog, DialogFooter } from "./dialog.tsx";

type Props = {
  title: string;
  description: ReactNode;
  confirmLabel: string;
  onConfirm: () => Promise<unknown>;
  onClose: () => void;
};

/** Asks before a destructive step. It closes once the step has succeeded, and shows the error if it fails. */
export function ConfirmDialog({ confirmLabel, onConfirm, ...props }: Props): ReactNode {
  const confirm = useMutation({ mutationFn: () => onConfirm(), onSuccess: () => props.onClose() });
  return (
    <Dialog role="alertdialog" {...props}>
      <ErrorAlert error={confirm.error} />
      <DialogFooter>
        <Button variant="secondary" onClick={props.onClose}>
          Cancel
        </Button>
        <Button variant="destructive" disabled={confirm.isPending} onClick={() => confirm.mutate()}>
          {confirmLabel}
        </Button>
      </DialogFooter>
    </Dialog>
  );
}

import { type ComponentProps, type ReactNode, useState } from "react";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Textarea } from "../ui/textarea.tsx";

type Props = Omit<ComponentProps<typeof ConfirmDialog>, "onConfirm"> & {
  onConfirm: (reason: string) => Promise<unknown>;
};

/** Asks for the reason of a step. If the node refuses, the text stays. */
export function ReasonDialog({ onConfirm, children, ...props }: Props): ReactNode {
  const [reason, setReason] = useState("");
  return (
    <ConfirmDialog {...props} onConfirm={() => onConfirm(reason)}>
      <Field label="Reason">
        <Textarea dir="auto" rows={3} value={reason} onChange={(event) => setReason(event.target.value)} />
      </Field>
      {children}
    </ConfirmDialog>
  );
}

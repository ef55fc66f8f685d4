import type { ReactNode } from "react";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { eraseDevice } from "./erase.ts";
import { UnsentWarning } from "./UnsentWarning.tsx";

type Props = { title: string; description: string; confirmLabel: string; onClose: () => void };

/** Asks before the key and all data of this browser are deleted, and counts what exists nowhere else. */
export function EraseDialog(props: Props): ReactNode {
  return (
    <ConfirmDialog {...props} onConfirm={eraseDevice}>
      <UnsentWarning />
    </ConfirmDialog>
  );
}

import type { ReactNode } from "react";
import { eraseDevice } from "../device/device.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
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

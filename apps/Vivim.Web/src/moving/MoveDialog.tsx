import type { ReactNode } from "react";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import type { ExportSource } from "./import.ts";
import { startJob } from "./jobs.ts";

const EFFECT = "From now on, your messages arrive here, and no longer at your earlier operator.";
const WITH_EXPORT = "What has arrived there since your export stays behind.";
const WITHOUT_EXPORT = "Without an export, your earlier messages, circles, blocks, drafts and bookmarks stay behind.";

/** Asks before the mailbox moves, and says what does not come along. */
export function MoveDialog({ source, onClose }: { source?: ExportSource; onClose: () => void }): ReactNode {
  return (
    <ConfirmDialog
      title="Move to this operator?"
      description={`${EFFECT} ${source ? WITH_EXPORT : WITHOUT_EXPORT}`}
      confirmLabel="Move"
      confirmVariant="default"
      onConfirm={async () => startJob("move", { source })}
      onClose={onClose}
    />
  );
}

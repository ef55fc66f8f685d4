import { type ReactNode, useState } from "react";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { compactNow } from "./background.ts";
import type { Obstacle } from "./compaction.ts";

const CAUSES: Record<Obstacle["cause"], string> = {
  "missing-key": "This browser has no key for some changes. Sync on an older device.",
  "missing-operations":
    "Your operator lacks changes that must stay. Sync on your other devices, and with your signing key.",
  "withheld-operations": "Your operator lacks changes by a former key. Sync with your signing key.",
  "too-much-live": "What you still keep is too much for your operator. Remove some drafts or bookmarks.",
};

/** Says why the logs cannot be compacted, and offers to stop waiting. */
export function CompactionNotice({ obstacle }: { obstacle: Obstacle }): ReactNode {
  const [isConfirming, setConfirming] = useState(false);
  const { cause } = obstacle;
  // A store written by 0.2.0 may have a cause that is none any more, until the next sync.
  if (!(cause in CAUSES)) return null;
  return (
    <div className="grid grid-cols-1 gap-1 text-sm wrap-anywhere">
      <p>Replaced and deleted changes cannot be cleared away. {CAUSES[cause]}</p>
      {cause !== "too-much-live" && (
        <Button variant="outline" className="justify-self-start" onClick={() => setConfirming(true)}>
          Compact anyway
        </Button>
      )}
      {isConfirming && (
        <ConfirmDialog
          title="Compact without waiting?"
          description="Changes that no device has delivered may be lost."
          confirmLabel="Compact"
          onConfirm={() => compactNow("forced")}
          onClose={() => setConfirming(false)}
        />
      )}
    </div>
  );
}

import { type ReactNode, useState } from "react";
import { isPersistent, requestPersistence } from "../device/persistence.ts";
import { useStore } from "../device/store.ts";
import { Alert } from "../ui/alert.tsx";

const SNOOZE_ITEM = "storage-warning-snoozed";
const SNOOZE_MS = 30 * 24 * 60 * 60 * 1_000;

/** Warns while the browser may evict the key. With `canSnooze`, the user can put it away for a month. */
export function StorageWarning({ canSnooze, className }: { canSnooze?: boolean; className?: string }): ReactNode {
  const isAtRisk = useStore(isPersistent) === false;
  const [isRefused, setRefused] = useState(false);
  const [isSnoozed, setSnoozed] = useState(() => Date.now() < Number(localStorage.getItem(SNOOZE_ITEM)) + SNOOZE_MS);

  function snooze(): void {
    setSnoozed(true);
    localStorage.setItem(SNOOZE_ITEM, `${Date.now()}`);
  }

  if (!isAtRisk || (canSnooze && isSnoozed)) return null;
  return (
    <Alert role="note" aria-label="Storage" className={className}>
      <p>This browser may delete your key and chats to free up storage. Installing the app helps.</p>
      <p aria-live="polite" className="not-empty:mt-1">
        {isRefused && "The browser has said no. Settings says how to install the app. Keep your recovery code safe."}
      </p>
      <p className="mt-1 flex gap-4 font-semibold">
        <button type="button" className="link" onClick={async () => setRefused(!(await requestPersistence()))}>
          Ask to keep them
        </button>
        {canSnooze && (
          <button type="button" className="link" onClick={snooze}>
            Later
          </button>
        )}
      </p>
    </Alert>
  );
}

import type { ReactNode } from "react";
import { useStore } from "../device/store.ts";
import { losses } from "../messages/summary.ts";
import { Alert } from "../ui/alert.tsx";
import { toastError } from "../ui/toast.tsx";

/** Says what the operator has lost, until the user dismisses it. */
export function LossNotice(): ReactNode {
  const lost = useStore(losses);
  if (!lost) return null;
  return (
    <Alert variant="warning" role="alert" aria-label="Lost data" className="rounded-none wrap-anywhere">
      {lost.warnings.map((warning) => (
        <p key={warning}>{warning}</p>
      ))}
      <button type="button" className="link" onClick={() => void lost.dismiss().catch(toastError)}>
        Dismiss
      </button>
    </Alert>
  );
}

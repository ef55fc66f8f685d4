import { type ReactNode, useState } from "react";
import { Link } from "wouter";
import { formatDateTime } from "../text/format.ts";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { eraseFarewell, findFarewell } from "./farewell.ts";

/** Tells somebody who has deleted their account in this tab how long that can be undone. */
export function FarewellNotice(): ReactNode {
  const [openUntilMs, setOpenUntilMs] = useState(findFarewell);

  function dismiss(): void {
    eraseFarewell();
    setOpenUntilMs(undefined);
  }

  if (!openUntilMs) return null;
  return (
    <Alert aria-label="Account deleted" className="m-3">
      <p>
        <strong>Your account is deleted, and this browser has erased its data.</strong> Your recovery code restores the
        account until about {formatDateTime(BigInt(openUntilMs))}. After that, nothing can.
      </p>
      <div className="mt-3 flex flex-wrap gap-2">
        <Button asChild size="sm" variant="outline">
          <Link href="/sign-in/recovery">Restore it</Link>
        </Button>
        <Button size="sm" variant="outline" onClick={dismiss}>
          Dismiss
        </Button>
      </div>
    </Alert>
  );
}

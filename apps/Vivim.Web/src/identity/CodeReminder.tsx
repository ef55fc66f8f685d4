import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { requireSession } from "../device/device.ts";
import { Alert } from "../ui/alert.tsx";

const CheckCodeDialog = lazy(() => import("./CheckCodeDialog.tsx").catch(throwLoadError));

/** Offers a recovery code that 0.2.0 has kept, until the user has saved it. */
export function CodeReminder(): ReactNode {
  const [isChecking, setChecking] = useState(false);
  const code = requireSession().uncheckedCode;
  if (!code) return null;
  return (
    <Alert variant="warning" role="note" aria-label="Unchecked code" className="rounded-none">
      Is your copy of the recovery code right? This browser keeps the code until you know.{" "}
      <button type="button" className="link font-semibold" onClick={() => setChecking(true)}>
        Check it now
      </button>
      <Suspense>{isChecking && <CheckCodeDialog code={code} onClose={() => setChecking(false)} />}</Suspense>
    </Alert>
  );
}

import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { ScanLine } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { requireSession } from "../device/device.ts";
import { Button } from "../ui/button.tsx";
import { Waiting } from "../ui/screen.tsx";
import { QrCode } from "./QrCode.tsx";
import { getAccountPath } from "./links.ts";

const QrScanner = lazy(() => import("./QrScanner.tsx").catch(throwLoadError));

/** Leads a new device to its request by one QR code, and then scans the one that it shows. */
export function LinkSteps({ onScan }: { onScan: (text: string) => void }): ReactNode {
  const [isScanning, setScanning] = useState(false);
  return (
    <>
      {isScanning ? (
        <>
          <p>Hold the new device’s QR code in front of the camera.</p>
          <Suspense fallback={<Waiting>Starting the camera…</Waiting>}>
            <QrScanner onRead={onScan} />
          </Suspense>
        </>
      ) : (
        <>
          <p>
            Point the new device’s camera at this code, or choose <strong>Sign in</strong> there. It then shows a code
            of its own.
          </p>
          <QrCode label="QR code for the new device" text={location.origin + getAccountPath(requireSession().did)} />
        </>
      )}
      <Button variant="outline" onClick={() => setScanning(!isScanning)}>
        <ScanLine />
        {isScanning ? "Stop the camera" : "Scan its code"}
      </Button>
    </>
  );
}

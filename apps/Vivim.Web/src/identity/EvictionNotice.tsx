import { type ReactNode, useState } from "react";
import { Link } from "wouter";
import { device, eraseLeftovers } from "../device/device.ts";
import { eraseTrace, findTrace } from "../device/eviction.ts";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { getAccountPath } from "./links.ts";
import { rememberPlace } from "./return-path.tsx";

/** Tells somebody whose key the browser has deleted what has happened, and how to get back in. */
export function EvictionNotice({ className }: { className?: string }): ReactNode {
  const [trace, setTrace] = useState(findTrace);
  const [isAsking, setAsking] = useState(false);

  async function forget(): Promise<void> {
    eraseLeftovers();
    eraseTrace();
    setTrace(undefined);
  }

  if (!trace || device.session) return null;
  return (
    <Alert variant="warning" role="region" aria-label="Signed out" className={className}>
      <p>
        <strong>You are signed out, because this browser has deleted the app’s data.</strong> Browsers do that when
        storage runs low, or after a long absence. Your account and your posts still exist. What was not sent yet is
        lost.
      </p>
      <div className="mt-3 flex flex-wrap gap-2" onClickCapture={rememberPlace}>
        <Button asChild size="sm">
          <Link href="/sign-in/recovery">Enter your recovery code</Link>
        </Button>
        <Button asChild size="sm" variant="outline">
          <Link href={trace.did ? getAccountPath(trace.did) : "/sign-in/approval"}>Link from another device</Link>
        </Button>
        <Button size="sm" variant="outline" onClick={() => setAsking(true)}>
          Forget the account
        </Button>
      </div>
      {isAsking && (
        <ConfirmDialog
          title="Forget the account?"
          description="This deletes the drafts that are left in this browser. You can still sign in later."
          confirmLabel="Forget"
          onConfirm={forget}
          onClose={() => setAsking(false)}
        />
      )}
    </Alert>
  );
}

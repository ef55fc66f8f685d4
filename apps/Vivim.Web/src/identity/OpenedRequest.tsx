import { parseDeviceRequest } from "@vivim/client/internal/protocol/signing.ts";
import { type ReactNode, useEffect } from "react";
import { Link, useLocation } from "wouter";
import { getViewer } from "../device/device.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Screen, Waiting } from "../ui/screen.tsx";
import { useAccess } from "./access.ts";
import { linkedRequest } from "./approval.ts";
import { readFragment } from "./links.ts";

const TITLE = "Approve a device";

/** Where a camera app opens a new device's QR code. It only leads to the question, and approves nothing. */
export function OpenedRequest(): ReactNode {
  const request = readFragment(location.hash);
  return getViewer() ? <Handover request={request} /> : <Elsewhere request={request} />;
}

function Handover({ request }: { request: string }): ReactNode {
  const { data: access, error } = useAccess();
  const [, navigate] = useLocation();
  const canApprove = access?.role === "signing-key";

  useEffect(() => {
    if (!canApprove) return;
    linkedRequest.set(request);
    navigate("/settings", { replace: true });
  }, [canApprove, request, navigate]);

  if (access && !canApprove) return <Elsewhere request={request} />;
  return (
    <Screen title={TITLE} description="Nothing is approved until you say so.">
      {error ? <ErrorAlert error={error} /> : <Waiting>Checking your key…</Waiting>}
    </Screen>
  );
}

function Elsewhere({ request }: { request: string }): ReactNode {
  return (
    <Screen title={TITLE} description="This browser cannot, because it does not hold the account’s signing key.">
      <p>
        Open the browser or the installed app in which you created or last recovered your account. In{" "}
        <strong>Settings</strong>, choose <strong>Approve a device</strong>. Then scan the code again, or paste its
        request.
      </p>
      {parseDeviceRequest(request) && <Copyable label="Device request" value={request} className="break-all" />}
      <Link href="/" className="link self-start">
        Go to the start page
      </Link>
    </Screen>
  );
}

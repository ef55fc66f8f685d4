import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { device, requireSession } from "../device/device.ts";
import { deviceRequest } from "../protocol/signing.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Screen, Waiting } from "../ui/screen.tsx";
import { APP_PERMISSIONS, formatPermission } from "./access.ts";
import { SignOutButton } from "./SignOutButton.tsx";

const ALLOW_OPTIONS = APP_PERMISSIONS.map((permission) => `--allow ${formatPermission(permission)}`).join(" ");

/** Shows the request that the holder of the signing key has to approve. */
export function ApprovalRequest({ error }: { error: unknown }): ReactNode {
  const { did, key } = requireSession();
  const request = useQuery({
    queryKey: ["device-request"],
    queryFn: () => deviceRequest(key, device.genesis.chainId, did),
  });
  return (
    <Screen
      title="Approve this browser"
      description="The request holds no secret, so you can send it to yourself in any way."
    >
      <p>
        In the browser where you created or last recovered your account, open <strong>Settings</strong>, choose{" "}
        <strong>Approve a device</strong>, and paste this request.
      </p>
      {request.data && (
        <>
          <Copyable label="Device request" value={request.data} className="break-all" />
          <details className="open:space-y-3">
            <summary className="text-sm font-medium text-muted-foreground">Approve from the command line</summary>
            <Copyable label="Command" value={`vivim device approve browser ${request.data} ${ALLOW_OPTIONS}`} />
            <p className="text-sm text-muted-foreground">In a checkout, write ./vivim.</p>
          </details>
        </>
      )}
      <Waiting>Waiting for your approval…</Waiting>
      <ErrorAlert error={request.error ?? error} />
      <SignOutButton label="Start over" warning="This request will no longer sign you in." />
    </Screen>
  );
}

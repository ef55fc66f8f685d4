import { useQuery } from "@tanstack/react-query";
import { deviceRequest } from "@vivim/client/internal/protocol/signing.ts";
import type { ReactNode } from "react";
import { device, requireSession } from "../device/device.ts";
import { Avatar } from "../people/Avatar.tsx";
import { Name } from "../people/Name.tsx";
import { ErrorAlert } from "../ui/alert.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Screen, Waiting } from "../ui/screen.tsx";
import { DeviceCheck } from "./DeviceCheck.tsx";
import { QrCode } from "./QrCode.tsx";
import { SignOutButton } from "./SignOutButton.tsx";
import { APP_PERMISSIONS, formatPermission } from "./access.ts";
import { getRequestPath } from "./links.ts";

const ALLOW_OPTIONS = [...APP_PERMISSIONS.map(formatPermission), "message"].map((word) => `--allow ${word}`).join(" ");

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
      description="Scan this code with the device on which you created or last recovered your account: in Settings, choose “Approve a device”. A phone’s camera app works too."
    >
      <div className="flex items-center gap-3">
        <Avatar did={did} className="size-10" />
        <Name did={did} isStacked />
      </div>
      {request.data && (
        <>
          <QrCode label="QR code of this request" text={location.origin + getRequestPath(request.data)} />
          <DeviceCheck did={did} publicKey={key.publicKey}>
            Approve only if your other device shows the same digits.
          </DeviceCheck>
        </>
      )}
      <Waiting>Waiting for your approval…</Waiting>
      <ErrorAlert error={request.error ?? error} />
      {request.data && (
        <>
          <p className="text-sm text-muted-foreground">
            Without a camera, paste the request there. It holds no secret, so you can send it to yourself in any way.
          </p>
          <Copyable label="Device request" value={request.data} className="break-all" />
          <details className="open:space-y-3">
            <summary className="text-sm font-medium text-muted-foreground">Approve from the command line</summary>
            <Copyable label="Command" value={`vivim device approve browser ${request.data} ${ALLOW_OPTIONS}`} />
            <p className="text-sm text-muted-foreground">In a checkout, write ./vivim.</p>
          </details>
        </>
      )}
      <SignOutButton label="Start over" warning="This request will no longer sign you in." />
    </Screen>
  );
}

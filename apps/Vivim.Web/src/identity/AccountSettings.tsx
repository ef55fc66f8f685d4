import type { ReactNode } from "react";
import { requireSession } from "../device/device.ts";
import { TokenSettings } from "../govern/TokenSettings.tsx";
import { AiClients } from "../grants/AiClients.tsx";
import { RecoverySettings } from "../keys/RecoverySettings.tsx";
import { DeletionSettings } from "../leaving/DeletionSettings.tsx";
import { MoveSettings } from "../moving/MoveSettings.tsx";
import { SyncSettings } from "../sync/SyncSettings.tsx";
import { ErrorAlert } from "../ui/alert.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Skeleton } from "../ui/skeleton.tsx";
import { useAccess } from "./access.ts";
import { Devices } from "./Devices.tsx";
import { OperatorCard } from "./OperatorCard.tsx";
import { ResidenceNotice } from "./Residence.tsx";
import { SignOutButton } from "./SignOutButton.tsx";
import { StorageWarning } from "./StorageWarning.tsx";

const ERASED = "This deletes your key, chats, drafts and bookmarks from this browser.";

/** The account's part of the settings: its DID, its devices, its replica, its AI clients, moving and leaving. */
export default function AccountSettings(): ReactNode {
  const access = useAccess();
  const role = access.data?.role;
  const warning =
    role === "device" || role === "none"
      ? "To sign in again, you need an approval or your recovery code."
      : "No other device holds your signing key. Only your recovery code can replace this key, which signs out all other devices. Without the code, you lose control of your account for good.";
  return (
    <div className="grid grid-cols-1 gap-4">
      <Card>
        <CardTitle>Account</CardTitle>
        <CardDescription>Anybody can take your name, but only you have this identifier.</CardDescription>
        <Copyable label="Your DID" value={requireSession().did} />
        <StorageWarning />
        <SignOutButton label="Sign out" warning={`${ERASED} ${warning}`} />
      </Card>
      <Card>
        <CardTitle>Devices</CardTitle>
        {access.isPending && <Skeleton className="h-16" />}
        {access.data && <Devices access={access.data} />}
        <ErrorAlert error={access.error} />
      </Card>
      <RecoverySettings />
      <TokenSettings />
      <SyncSettings />
      <AiClients role={role} />
      <OperatorCard />
      <ResidenceNotice />
      <MoveSettings role={role} />
      <DeletionSettings />
    </div>
  );
}

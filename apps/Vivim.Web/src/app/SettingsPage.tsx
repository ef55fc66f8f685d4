import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { lazy, type ReactNode } from "react";
import { device, getViewer } from "../device/device.ts";
import { InstallCard } from "../install/InstallCard.tsx";
import { BlockedPeople } from "../moderation/BlockedPeople.tsx";
import { MutedPeople } from "../moderation/MutedPeople.tsx";
import { MutedWords } from "../moderation/MutedWords.tsx";
import { ListSettings } from "../notifications/ListSettings.tsx";
import { FollowedTags } from "../tags/FollowedTags.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { PushSettings } from "../web-push/PushSettings.tsx";
import { NodeLinks } from "./NodeLinks.tsx";
import { Page } from "./Page.tsx";

const AccountSettings = lazy(() => import("../identity/AccountSettings.tsx").catch(throwLoadError));

/** The user's notifications, hashtags, mutes, blocks and account, and the chain that the browser has pinned. */
export function SettingsPage(): ReactNode {
  return (
    <Page title="Settings">
      <div className="grid grid-cols-1 gap-4 p-4">
        {getViewer() && (
          <>
            <PushSettings />
            <ListSettings />
            <InstallCard />
            <FollowedTags />
            <MutedPeople />
            <MutedWords />
            <BlockedPeople />
            <AccountSettings />
          </>
        )}
        <Card>
          <CardTitle>Pinned chain</CardTitle>
          <CardDescription>
            On its first visit, this browser pinned the genesis of <strong>{device.genesis.chainId}</strong>. It
            verifies every proof against that genesis. Compare the hash with a source that you trust.
          </CardDescription>
          <Copyable label="Genesis hash" value={device.genesis.hash} />
        </Card>
        <div className="px-4 lg:hidden">
          <NodeLinks />
        </div>
      </div>
    </Page>
  );
}

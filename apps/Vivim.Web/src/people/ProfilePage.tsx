import { useQuery } from "@tanstack/react-query";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { stateKey } from "@vivim/client/internal/protocol/records.ts";
import type { PersonProfile } from "@vivim/client/protos/people_pb.js";
import { FeedKind } from "@vivim/client/protos/social_pb.js";
import { Coins, Copy, Ellipsis, EyeOff, Feather, Search, UserRoundX } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { Link } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { Page } from "../app/Page.tsx";
import { getChatHref } from "../chat/address.ts";
import { device, getViewer } from "../device/device.ts";
import BlockDialog from "../moderation/BlockDialog.tsx";
import { LabelsLink } from "../moderation/LabelsLink.tsx";
import { ModerationItems } from "../moderation/ModerationItems.tsx";
import { ReportDialog } from "../moderation/ReportDialog.tsx";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { chain } from "../node/clients.ts";
import { prove } from "../node/facts.ts";
import { getMinHeight } from "../node/height.ts";
import { identities } from "../node/identities.ts";
import { usePendingEntries } from "../outbox/pending.ts";
import { Feed } from "../posts/Feed.tsx";
import { getSearchHref, joinAuthor } from "../search/query.ts";
import { RichText } from "../text/RichText.tsx";
import { formatCount } from "../text/format.ts";
import { formatName } from "../text/plain.ts";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { copyText } from "../ui/clipboard.ts";
import { DropdownMenu, DropdownMenuItem } from "../ui/dropdown-menu.tsx";
import { EmptyState, QueryFallback } from "../ui/list.tsx";
import { AgentBadge } from "./AgentBadge.tsx";
import { Avatar, getHue } from "./Avatar.tsx";
import { Domain } from "./Domain.tsx";
import { EditProfileDialog } from "./EditProfileDialog.tsx";
import { FollowButton } from "./FollowButton.tsx";
import { FriendButton } from "./FriendButton.tsx";
import { formatPerson } from "./known-names.ts";
import { useProfile } from "./queries.ts";
import { proveFollow, useQuietlyBlockedFollowers } from "./relations.ts";
import { useScore, useVerifiedDomain } from "./trust.ts";

const TransferDialog = lazy(() => import("../govern/TransferDialog.tsx").catch(throwLoadError));

type AccountFacts = { isRegistered: boolean; followers: number; following: number; followsViewer: boolean };

/** A person's profile and posts. */
export function ProfilePage({ did }: { did: string }): ReactNode {
  const profile = useProfile(did);
  const account = useQuery({ queryKey: ["graph", "account", did], queryFn: () => proveAccount(did), staleTime: 0 });

  if (!profile.data)
    return (
      <Page title="Profile" hasBack>
        <QueryFallback query={profile} />
      </Page>
    );
  if (profile.data.isDeleted) {
    return (
      <Page title="Profile" documentTitle={profile.data.name} hasBack>
        <EmptyState icon={UserRoundX} title={profile.data.name}>
          This person has deleted their account.
        </EmptyState>
      </Page>
    );
  }
  if (account.data?.isRegistered === false) {
    return (
      <Page title="Profile" hasBack>
        <EmptyState icon={UserRoundX} title="Nobody on this chain has this DID" />
      </Page>
    );
  }
  return (
    <Page title="Profile" documentTitle={formatPerson(profile.data)} hasBack>
      <Header profile={profile.data} account={account.data} />
      <ErrorAlert error={account.error} className="m-4" />
      {did === getViewer() && <LabelsLink />}
      <Posts did={did} />
    </Page>
  );
}

async function proveAccount(did: string): Promise<AccountFacts> {
  const [identity, { followers, following }, followsViewer] = await Promise.all([
    prove(stateKey.identity(did)),
    // The state's own counts include deleted accounts.
    identities.getAccount({ did, minHeight: getMinHeight() }),
    proveFollow(did, getViewer()),
  ]);
  return { isRegistered: identity.value !== null || (await isNewcomer(did)), followers, following, followsViewer };
}

/** A mined chain shows a registration many blocks before it proves it. */
async function isNewcomer(did: string): Promise<boolean> {
  if (!device.genesis.work) return false;
  const { height } = await chain.getStatus({});
  return (await prove(stateKey.identity(did), height)).value !== null;
}

function Header({ profile, account }: { profile: PersonProfile; account: AccountFacts | undefined }): ReactNode {
  const { did } = profile;
  const hasDomain = useVerifiedDomain(did) !== undefined;
  const isBlocked = useHiddenPeople().data?.block.includes(did);
  const followers = Math.max(0, (account?.followers ?? 0) - useQuietlyBlockedFollowers(did));
  const hue = getHue(did);
  return (
    <section aria-label="About" data-person={did} className="border-b">
      <div
        className="h-28 sm:h-36 dark:opacity-70"
        style={{ background: `linear-gradient(120deg, oklch(0.66 0.12 ${hue}), oklch(0.82 0.1 ${hue + 70}))` }}
      />
      <div className="grid grid-cols-1 gap-2 px-4 pb-4">
        <div className="flex items-start gap-2">
          <Avatar did={did} className="relative -mt-10 size-20 ring-4 ring-background sm:-mt-12 sm:size-24" />
          <div className="flex grow flex-wrap justify-end gap-2 pt-3">
            {did === getViewer() ? (
              <EditButton profile={profile} />
            ) : (
              <>
                {getViewer() && (
                  <Button asChild size="sm" variant="secondary">
                    <Link href={getChatHref(did)}>Message</Link>
                  </Button>
                )}
                <FriendButton person={profile} />
                <FollowButton person={profile} />
              </>
            )}
            <ProfileMenu profile={profile} />
          </div>
        </div>
        <div>
          <h2 className="overflow-hidden text-2xl font-extrabold tracking-tight">
            <bdi>{formatName(profile.name)}</bdi>
            {profile.isAgent && <AgentBadge />}
          </h2>
          {!hasDomain && <p className="text-xs break-all text-muted-foreground select-all">{did}</p>}
          {account?.followsViewer && !isBlocked && (
            <Badge variant="secondary" className="mt-2">
              Follows you
            </Badge>
          )}
        </div>
        <Domain did={did} />
        <RichText text={profile.about} />
        {profile.isMissing && <Alert>This node has not received the text of this profile yet.</Alert>}
        <div className="flex flex-wrap gap-x-4 text-muted-foreground [&_a]:hover:underline [&_b]:font-semibold [&_b]:text-foreground">
          <Link href={`/profile/${did}/followers`}>
            <b>{account ? formatCount(followers) : "–"}</b> {followers === 1 ? "follower" : "followers"}
          </Link>
          <Link href={`/profile/${did}/following`}>
            <b>{account ? formatCount(account.following) : "–"}</b> following
          </Link>
          <Score did={did} />
        </div>
      </div>
    </section>
  );
}

/** A node may have no scores yet, which is no fault of the profile. */
function Score({ did }: { did: string }): ReactNode {
  const { data: score } = useScore(did);
  if (score === undefined) return null;
  return (
    <span title="A score comes from running a validator, a verified domain, stake, and followers who have a score.">
      Score <b>{score.toLocaleString("en")}</b>
    </span>
  );
}

function EditButton({ profile }: { profile: PersonProfile }): ReactNode {
  const [isEditing, setEditing] = useState(false);
  // A second edit would start from the old profile, and so undo the first.
  const isSaving = usePendingEntries().some(({ action }) => action.case === "setProfile");
  return (
    <>
      <Button size="sm" variant="secondary" aria-disabled={isSaving} onClick={() => setEditing(!isSaving)}>
        {isSaving ? "Saving…" : "Edit profile"}
      </Button>
      {isEditing && <EditProfileDialog profile={profile} onClose={() => setEditing(false)} />}
    </>
  );
}

function ProfileMenu({ profile }: { profile: PersonProfile }): ReactNode {
  const [dialog, setDialog] = useState<"block" | "report" | "transfer">();
  const close = () => setDialog(undefined);
  return (
    <>
      <DropdownMenu
        trigger={
          <Button size="icon" variant="secondary" className="size-8" aria-label="Profile options">
            <Ellipsis />
          </Button>
        }
      >
        <DropdownMenuItem onSelect={() => void copyText("DID", profile.did)}>
          <Copy />
          Copy DID
        </DropdownMenuItem>
        <DropdownMenuItem onSelect={() => navigate(getSearchHref(joinAuthor(profile.did, "")))}>
          <Search />
          Search these posts
        </DropdownMenuItem>
        {getViewer() && profile.did !== getViewer() && (
          <DropdownMenuItem onSelect={() => setDialog("transfer")}>
            <Coins />
            Send tokens
          </DropdownMenuItem>
        )}
        <ModerationItems
          person={profile}
          reportLabel="Report account"
          onBlock={() => setDialog("block")}
          onReport={() => setDialog("report")}
        />
      </DropdownMenu>
      {dialog === "block" && <BlockDialog did={profile.did} onClose={close} />}
      {dialog === "report" && <ReportDialog title="Report account" target={profile.did} onClose={close} />}
      <Suspense>{dialog === "transfer" && <TransferDialog recipient={profile.did} onClose={close} />}</Suspense>
    </>
  );
}

function Posts({ did }: { did: string }): ReactNode {
  const { data: hidden } = useHiddenPeople();
  const isBlocked = hidden?.block.includes(did);
  if (isBlocked || hidden?.mute.includes(did)) {
    return (
      <EmptyState icon={EyeOff} title={`You have ${isBlocked ? "blocked" : "muted"} this account`}>
        You can undo that in the menu above, or in Settings.
      </EmptyState>
    );
  }
  return <Feed kind={FeedKind.PROFILE} subject={did} empty={<EmptyState icon={Feather} title="No posts yet" />} />;
}

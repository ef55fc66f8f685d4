import { useInfiniteQuery } from "@tanstack/react-query";
import { FriendState } from "@vivim/client/protos/people_pb.js";
import { UsersRound } from "lucide-react";
import type { ReactNode } from "react";
import { Page } from "../app/Page.tsx";
import { RulesActivation, useRules } from "../app/RulesNotice.tsx";
import { requireSession } from "../device/device.ts";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { people } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";
import { PAGING } from "../node/paging.ts";
import { Alert } from "../ui/alert.tsx";
import { Badge } from "../ui/badge.tsx";
import { EmptyState, LoadMore, QueryFallback } from "../ui/list.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { FriendButton } from "./FriendButton.tsx";
import { FRIENDS_RULES_VERSION } from "./friendships.ts";
import { PersonList } from "./PersonList.tsx";
import { cacheProfiles } from "./queries.ts";

const STATES = new Map([
  ["requests", FriendState.INCOMING],
  ["sent", FriendState.OUTGOING],
]);

/** The user's friends, and the open requests in both directions. */
export function FriendsPage({ tab = "" }: { tab?: string }): ReactNode {
  const state = STATES.get(tab) ?? FriendState.FRIENDS;
  const { query, profiles } = useFriends(state);
  const requests = useFriends(FriendState.INCOMING).profiles?.length ?? 0;
  const tabs = [
    { href: "/friends", label: "Your friends" },
    { href: "/friends/requests", label: <>Requests {requests > 0 && <Badge>{requests}</Badge>}</> },
    { href: "/friends/sent", label: "Sent" },
  ];
  return (
    <Page title="Friends">
      <Tabs label="Friends" tabs={tabs} />
      <PublicRequestsNotice />
      {profiles ? (
        <PersonList
          people={profiles}
          areStrangers={state === FriendState.INCOMING}
          renderAction={(person) => <FriendButton person={person} />}
        />
      ) : (
        <QueryFallback query={query} />
      )}
      {profiles?.length === 0 && (
        <EmptyState icon={UsersRound} title={state === FriendState.FRIENDS ? "No friends yet" : "No open requests"}>
          Choose “Add friend” on a profile. A friendship is public once it is accepted.
        </EmptyState>
      )}
      <LoadMore query={query} />
    </Page>
  );
}

function PublicRequestsNotice(): ReactNode {
  const { data: status } = useRules(FRIENDS_RULES_VERSION);
  if (!status || status.rulesVersion >= FRIENDS_RULES_VERSION) return null;
  return (
    <Alert variant="warning" className="m-3">
      Requests and declines are public until rules-version {FRIENDS_RULES_VERSION}. <RulesActivation status={status} />
    </Alert>
  );
}

function useFriends(state: FriendState) {
  const { data: hidden } = useHiddenPeople();
  const query = useInfiniteQuery({
    queryKey: ["graph", "friends", state],
    async queryFn({ pageParam }) {
      const { did } = requireSession();
      const page = await people.listFriends({ did, state, pageToken: pageParam, minHeight: getMinHeight() });
      cacheProfiles(page.profiles);
      return page;
    },
    ...PAGING,
  });
  const unwanted = hidden && state === FriendState.INCOMING ? [...hidden.mute, ...hidden.block] : [];
  const profiles = query.data?.pages.flatMap((page) => page.profiles).filter(({ did }) => !unwanted.includes(did));
  return { query, profiles };
}

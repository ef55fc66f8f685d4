import { useInfiniteQuery } from "@tanstack/react-query";
import { UsersRound } from "lucide-react";
import type { ReactNode } from "react";
import { Page } from "../app/Page.tsx";
import { getViewer } from "../device/device.ts";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { graph } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";
import { PAGING } from "../node/paging.ts";
import { EmptyState, LoadMore, QueryFallback } from "../ui/list.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { NameLink } from "./Name.tsx";
import { PersonList } from "./PersonList.tsx";
import { dropDeleted } from "./queries.ts";

const PAGE_SIZE = 30;

/** A person's followers, or the people whom they follow. */
export function FollowsPage({ did, list }: { did: string; list: "followers" | "following" }): ReactNode {
  const isFollowers = list === "followers";
  const query = useInfiniteQuery({
    queryKey: ["follows", list, did],
    async queryFn({ pageParam }) {
      const request = { did, pageSize: PAGE_SIZE, pageToken: pageParam, minHeight: getMinHeight() };
      const page = await (isFollowers ? graph.listFollowers(request) : graph.listFollowing(request));
      const people = await dropDeleted("followers" in page ? page.followers : page.following);
      return { people, nextPageToken: page.nextPageToken };
    },
    ...PAGING,
    staleTime: 0,
  });
  // The node still lists those whom the user has blocked quietly.
  const { data: hidden, isLoading } = useHiddenPeople();
  const blocked = isFollowers && did === getViewer() ? hidden?.block : [];
  const listed = isLoading ? undefined : query.data?.pages.flatMap((page) => page.people);
  const people = listed?.filter((one) => !blocked?.includes(one.did));
  const tabs = [
    { href: `/profile/${did}/followers`, label: "Followers" },
    { href: `/profile/${did}/following`, label: "Following" },
  ];
  return (
    <Page title={isFollowers ? "Followers" : "Following"} hasBack aside={<NameLink did={did} />}>
      <Tabs label="Follows" tabs={tabs} />
      {people ? <PersonList people={people} /> : <QueryFallback query={query} />}
      {people?.length === 0 && !query.hasNextPage && (
        <EmptyState icon={UsersRound} title={isFollowers ? "No followers yet" : "Not following anybody yet"} />
      )}
      <LoadMore query={query} />
    </Page>
  );
}

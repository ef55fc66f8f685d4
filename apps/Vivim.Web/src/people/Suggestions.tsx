import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { getViewer } from "../device/device.ts";
import { graph, people } from "../node/clients.ts";
import { Card, CardTitle } from "../ui/card.tsx";
import { PersonList } from "./PersonList.tsx";
import { cacheProfiles, type Person } from "./queries.ts";

const MAX_SUGGESTIONS = 5;

/** The newest people whom the user does not follow. One who is followed from here stays, so that it can be undone. */
export function Suggestions(): ReactNode {
  const { data } = useQuery({ queryKey: ["suggestions"], queryFn: findStrangers });
  if (!data?.length) return null;
  return (
    <Card className="gap-1">
      <CardTitle>People to follow</CardTitle>
      <PersonList people={data.slice(0, MAX_SUGGESTIONS)} isCompact />
      <Link href="/search" className="w-fit pt-1 text-sm font-medium text-primary hover:underline">
        Find more people
      </Link>
    </Card>
  );
}

async function findStrangers(): Promise<Person[]> {
  const viewer = getViewer();
  const { profiles } = await people.searchPeople({ limit: viewer ? 50 : MAX_SUGGESTIONS });
  const others = profiles.filter(({ did }) => did !== viewer);
  cacheProfiles(others);
  if (!viewer || others.length === 0) return others;
  const { following } = await graph.batchGetEdges({ did: viewer, others: others.map(({ did }) => did) });
  return others.filter((person) => !following.some(({ did }) => did === person.did));
}

// Profiles and the search for people. Both are the node's claims.
import { keepPreviousData, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { batchCalls } from "@vivim/client/internal/node/batch.ts";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { identifierOf, isDid, parseDid, parseShortDid } from "@vivim/client/internal/protocol/did.ts";
import { ensure, toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { PersonProfile } from "@vivim/client/protos/people_pb.js";
import { people } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";
import { queryClient } from "../node/query-client.ts";
import { DELETED_NAME } from "./namesakes.ts";

/** Enough to name somebody. */
export type Person = { did: string; name: string };

const getProfiles = batchCalls(100, (dids: string[]) => people.batchGetProfiles({ dids, minHeight: getMinHeight() }));

/** A person's profile. All profiles of one render share a call. */
export function useProfile(did: string): UseQueryResult<PersonProfile> {
  return useQuery({
    queryKey: ["profile", did],
    queryFn: () => fetchProfile(did),
    // One malformed DID would fail the whole batch.
    enabled: isDid(did),
  });
}

async function fetchProfile(did: string): Promise<PersonProfile> {
  const { profiles } = await getProfiles(did);
  const profile = profiles.find((one) => one.did === did);
  ensure(profile, "a requested profile is missing");
  return nameIfDeleted(profile);
}

/** The name of a person whose profile has been loaded. */
export function getCachedName(did: string): string | undefined {
  return queryClient.getQueryData<PersonProfile>(["profile", did])?.name;
}

/** Keeps the profiles that came with a list, so that its rows need no further call. */
export function cacheProfiles(profiles: PersonProfile[]): void {
  for (const profile of profiles) queryClient.setQueryData(["profile", profile.did], nameIfDeleted(profile));
}

/** The node gives a deleted account no name. */
export function nameIfDeleted(profile: PersonProfile): PersonProfile {
  return profile.isDeleted ? { ...profile, name: DELETED_NAME } : profile;
}

/** Leaves out the deleted accounts, which the chain still lists. It keeps the others' profiles for their rows. */
export async function dropDeleted<T extends { did: string }>(listed: T[]): Promise<T[]> {
  const profiles = await Promise.all(listed.map(({ did }) => fetchProfile(did)));
  cacheProfiles(profiles);
  return listed.filter((_, index) => !profiles[index]?.isDeleted);
}

/** Finds people by name or DID. An empty query lists the newest profiles, and an undefined one asks nothing. */
export function usePeopleSearch(query: string | undefined, limit = 50): UseQueryResult<PersonProfile[]> {
  return useQuery({
    queryKey: ["people", query, limit],
    async queryFn({ signal }) {
      const profiles = await searchPeople(query ?? "", limit, signal);
      cacheProfiles(profiles);
      return profiles;
    },
    enabled: query !== undefined,
    placeholderData: query === undefined ? undefined : keepPreviousData,
    staleTime: 0,
  });
}

async function searchPeople(query: string, limit: number, signal: AbortSignal): Promise<PersonProfile[]> {
  const minHeight = getMinHeight();
  const whole = parseDid(query);
  // The node's search leaves out a person who has no profile.
  const prefix = whole ? identifierOf(whole).subarray(0, 10) : parseShortDid(query);
  if (prefix) {
    const { identities } = await import("../node/identities.ts").catch(throwLoadError);
    const { did } = await identities.completeDid({ prefix: toHex(prefix), minHeight }, { signal });
    // A long name can look like a short DID, so the search goes on if nobody has it.
    if (did && (!whole || did === whole))
      return (await people.batchGetProfiles({ dids: [did], minHeight }, { signal })).profiles.map(nameIfDeleted);
  }
  return (await people.searchPeople({ query: whole ?? query, limit, minHeight }, { signal })).profiles;
}

// People's scores and domains. Both are the node's claims.
import { createClient } from "@connectrpc/connect";
import { queryOptions, skipToken, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { getReason, isRetryable } from "@vivim/client/internal/node/errors.ts";
import { type DomainEntry, DomainStatus, type ResolveDomainResponse, Trust } from "@vivim/client/protos/trust_pb.js";
import { getViewer } from "../device/device.ts";
import { anonymousTransport } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";

const POLL_MS = 3_000;

const trust = createClient(Trust, anonymousTransport);

/** A person's score. Scores follow the chain at a distance, so this does not wait for the user's last action. */
export function useScore(did: string): UseQueryResult<bigint> {
  return useQuery({ queryKey: ["score", did], queryFn: async () => (await trust.getScore({ did })).score });
}

/** The domain that a person claims, or null. The user's own is polled until it is verified. */
export function useDomainClaim(did: string): UseQueryResult<DomainEntry | null> {
  return useQuery({
    ...queryClaim(did),
    staleTime: 0,
    refetchInterval: ({ state: { data } }) =>
      did === getViewer() && data && data.status !== DomainStatus.VERIFIED ? POLL_MS : false,
  });
}

/** A person's domain, if it is verified. */
export function useVerifiedDomain(did: string): string | undefined {
  const { data: claim } = useQuery(queryClaim(did));
  return claim?.status === DomainStatus.VERIFIED ? claim.domain : undefined;
}

function queryClaim(did: string) {
  return queryOptions({
    queryKey: ["domain-claim", did],
    queryFn: async () => (await trust.getClaims({ did, minHeight: getMinHeight() })).domain ?? null,
  });
}

/** The person for whom a domain is verified, or null. An undefined domain asks nothing. */
export function useDomainOwner(domain: string | undefined): UseQueryResult<ResolveDomainResponse | null> {
  return useQuery({
    queryKey: ["domain-owner", domain],
    queryFn: domain ? ({ signal }) => resolveDomain(domain, signal) : skipToken,
    staleTime: 0,
  });
}

async function resolveDomain(domain: string, signal: AbortSignal): Promise<ResolveDomainResponse | null> {
  try {
    return await trust.resolveDomain({ domain, minHeight: getMinHeight() }, { signal });
  } catch (error) {
    // Nobody has verified it, or the node does not take it for a domain.
    if (getReason(error) !== undefined && !isRetryable(error)) return null;
    throw error;
  }
}

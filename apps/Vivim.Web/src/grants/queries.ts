// Polls the user's grants and their requests while the tab is visible. A stream would take one of six connections.
import { createClient } from "@connectrpc/connect";
import { keepPreviousData, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { type Decision, DecisionState } from "@vivim/client/protos/agents_pb.js";
import { type Grant, type GrantDecision, Grants } from "@vivim/client/protos/grants_pb.js";
import { viewerTransport } from "../node/clients.ts";
import { queryClient } from "../node/query-client.ts";

/** A client's call with an effect, and the decision about it. */
export type ClientRequest = GrantDecision & { decision: Decision };

/** The page lists no more open requests than this. */
export const MAX_OPEN_REQUESTS = 100;

const MAX_CLOSED_REQUESTS = 5;
const PAGE_SIZE = 25;

const POLLING = { refetchOnWindowFocus: true, staleTime: 0, retry: false };

export const grants = createClient(Grants, viewerTransport);

/** The user's grants, newest first. */
export function useGrants(): UseQueryResult<Grant[]> {
  return useQuery({
    ...POLLING,
    queryKey: ["grants", "list"],
    queryFn: async ({ signal }) => (await grants.listGrants({}, { signal })).grants,
    refetchInterval: 5_000,
  });
}

/** The newest open requests, newest first. Only a user with a grant can get new ones. */
export function useOpenRequests(hasGrants: boolean): UseQueryResult<ClientRequest[]> {
  return useQuery({
    ...POLLING,
    queryKey: ["grants", "open"],
    queryFn: ({ signal }) => listRequests(true, MAX_OPEN_REQUESTS, signal),
    refetchInterval: (query) => (hasGrants || query.state.data?.length ? 2_000 : false),
  });
}

/** The newest closed requests. They are fetched again as soon as the open ones change. */
export function useClosedRequests(hasGrants: boolean, open: ClientRequest[]): UseQueryResult<ClientRequest[]> {
  return useQuery({
    ...POLLING,
    queryKey: ["grants", "closed", open.map(({ decision }) => String(decision.id))],
    queryFn: ({ signal }) => listRequests(false, MAX_CLOSED_REQUESTS, signal),
    refetchInterval: hasGrants && 10_000,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
}

/** Shows the effect of an action without waiting for the next poll. */
export function refreshGrants(): Promise<void> {
  return queryClient.invalidateQueries({ queryKey: ["grants"] });
}

/** Large arguments can cut a page short, so only an empty page ends the list. */
async function listRequests(isOpen: boolean, count: number, signal: AbortSignal): Promise<ClientRequest[]> {
  const found: ClientRequest[] = [];
  let before = 0n;
  while (found.length < count) {
    const { decisions } = await grants.listGrantDecisions({ open: isOpen, before, limit: PAGE_SIZE }, { signal });
    const page = decisions.filter((request): request is ClientRequest => request.decision !== undefined);
    const last = page.at(-1);
    if (!last) break;
    found.push(...page.filter(({ decision }) => isOpen || decision.state >= DecisionState.DONE));
    before = last.decision.id;
  }
  return found.slice(0, count);
}

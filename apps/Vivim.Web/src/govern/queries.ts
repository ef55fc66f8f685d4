// Reads tokens, proposals and stake, and keeps them current.
import { createClient } from "@connectrpc/connect";
import { useInfiniteQuery, type UseInfiniteQueryResult, useQuery, type UseQueryResult } from "@tanstack/react-query";
import {
  type GetGovernanceResponse,
  type GetProposalResponse,
  Governance,
  type GovernanceProposal,
  type ListProposalsResponse,
} from "@vivim/client/protos/governance_pb.js";
import { type GetStakeResponse, type ListCandidatesResponse, Stake } from "@vivim/client/protos/stake_pb.js";
import { useEffect } from "react";
import { subscribe } from "../device/tabs.ts";
import { anonymousTransport } from "../node/clients.ts";
import { getMinHeight } from "../node/height.ts";
import { queryClient } from "../node/query-client.ts";

const REFRESH_INTERVAL_MS = 1_500;
const MAX_PAGE_SIZE = 50;

/** The prefix of the queries that any block can change. */
const LIVE = "govern";

const governance = createClient(Governance, anonymousTransport);
const stake = createClient(Stake, anonymousTransport);

/** Refetches the live queries after new blocks, while the tab is visible. */
export function useLiveRefresh(): void {
  useEffect(() => {
    let hasNewBlock = false;
    const unsubscribe = subscribe("block", () => (hasNewBlock = true));
    const timer = setInterval(() => {
      if (!hasNewBlock || document.hidden || queryClient.isFetching({ queryKey: [LIVE] })) return;
      hasNewBlock = false;
      void queryClient.invalidateQueries({ queryKey: [LIVE] });
    }, REFRESH_INTERVAL_MS);
    return () => {
      unsubscribe();
      clearInterval(timer);
    };
  }, []);
}

/** The parameters, the treasury and what is scheduled. */
export function useOverview(): UseQueryResult<GetGovernanceResponse> {
  return useLiveQuery(["overview"], () => governance.getGovernance({ minHeight: getMinHeight() }));
}

/** A DID's tokens, in units. */
export function useBalance(did: string): UseQueryResult<bigint> {
  return useLiveQuery(["balance", did], async () => {
    const { balance } = await governance.getBalance({ did, minHeight: getMinHeight() });
    return balance;
  });
}

/** The source of the voting power, and all candidates and validators. */
export function useCandidates(): UseQueryResult<ListCandidatesResponse> {
  return useLiveQuery(["candidates"], () => stake.listCandidates({ minHeight: getMinHeight() }));
}

/** What a DID has bonded, and what is unbonding. */
export function useStake(did: string): UseQueryResult<GetStakeResponse> {
  return useLiveQuery(["stake", did], () => stake.getStake({ did, minHeight: getMinHeight() }));
}

/** A proposal with its electors. */
export function useProposal(id: bigint): UseQueryResult<GetProposalResponse> {
  return useLiveQuery(["proposal", `${id}`], () => governance.getProposal({ id, minHeight: getMinHeight() }));
}

/** All open proposals. The chain limits their number. */
export function useOpenProposals(): UseQueryResult<GovernanceProposal[]> {
  return useLiveQuery(["open"], async () => {
    const proposals: GovernanceProposal[] = [];
    let beforeId = 0n;
    do {
      const request = { beforeId, onlyOpen: true, pageSize: MAX_PAGE_SIZE, minHeight: getMinHeight() };
      const page = await governance.listProposals(request);
      proposals.push(...page.proposals);
      beforeId = page.nextBeforeId;
    } while (beforeId > 0n);
    return proposals;
  });
}

/** Pages of all proposals. Ended ones never change, so the pages are refetched only when one opens or ends. */
export function useAllProposals(
  open: GovernanceProposal[],
): UseInfiniteQueryResult<{ pages: ListProposalsResponse[] }> {
  const query = useInfiniteQuery({
    queryKey: ["proposals"],
    queryFn: ({ pageParam }) => governance.listProposals({ beforeId: pageParam, minHeight: getMinHeight() }),
    initialPageParam: 0n,
    getNextPageParam: (page) => page.nextBeforeId || undefined,
    // A proposal may have come and gone while the tab was hidden.
    refetchOnWindowFocus: "always",
  });
  const { refetch } = query;
  const openIds = open.map(({ id }) => id).join();
  useEffect(() => void refetch(), [openIds, refetch]);
  return query;
}

/** No block is noticed while the page is closed, so a cached answer is always stale. */
function useLiveQuery<T>(key: string[], queryFn: () => Promise<T>): UseQueryResult<T> {
  return useQuery({ queryKey: [LIVE, ...key], queryFn, staleTime: 0 });
}

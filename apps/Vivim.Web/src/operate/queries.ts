// Polling, and the queries that several panels share.
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { GetOwnAdmissionResponse, OperatorRight } from "@vivim/client/protos/admissions_pb.js";
import type { Incident, ListAgentsResponse } from "@vivim/client/protos/agents_pb.js";
import type { GetStatusResponse } from "@vivim/client/protos/chain_pb.js";
import type { ListNodesResponse } from "@vivim/client/protos/cluster_pb.js";
import type { ListWorkersResponse } from "@vivim/client/protos/workers_pb.js";
import { chain } from "../node/clients.ts";
import { queryClient } from "../node/query-client.ts";
import { admissions, agents, cluster, workers } from "./clients.ts";

/** Polls while the tab is visible. Components that use the same name share the answer. */
export function usePoll<T>(
  name: string,
  load: (previous: T | undefined) => Promise<T>,
  intervalMs = 2_000,
): UseQueryResult<T> {
  return useQuery({
    queryKey: ["operate", name],
    queryFn: ({ client, queryKey }) => load(client.getQueryData<T>(queryKey)),
    refetchInterval: intervalMs,
    refetchOnWindowFocus: true,
    staleTime: intervalMs,
    // Nothing stays cached once the admission has ended.
    gcTime: 0,
    retry: false,
  });
}

/** This browser's code, and its admission if it has one. */
export function useAdmission(): UseQueryResult<GetOwnAdmissionResponse> {
  return usePoll("admission", () => admissions.getOwnAdmission({}));
}

/** Whether to offer an action. The node enforces the right. */
export function useRight(right: OperatorRight): boolean {
  return useAdmission().data?.admission?.rights.includes(right) ?? false;
}

/** The status of the node that the browser calls. */
export function useStatus(): UseQueryResult<GetStatusResponse> {
  return usePoll("status", () => chain.getStatus({}));
}

/** The nodes of the cluster. */
export function useNodes(): UseQueryResult<ListNodesResponse> {
  return usePoll("nodes", () => cluster.listNodes({}));
}

/** The workers of the cluster. */
export function useWorkers(): UseQueryResult<ListWorkersResponse> {
  return usePoll("workers", () => workers.list({}));
}

/** The agents of the cluster, and the emergency stop. */
export function useAgents(): UseQueryResult<ListAgentsResponse> {
  return usePoll("agents", () => agents.listAgents({}));
}

/** A page of incidents, newest first. `next` is the `before` of the following page, if there is one. */
export function useIncidents(page: {
  open: boolean;
  before: bigint;
  limit: number;
}): UseQueryResult<{ incidents: Incident[]; next: bigint | undefined }> {
  const { open, before, limit } = page;
  return usePoll(`incidents ${open} ${before} ${limit}`, async () => {
    // The answer does not say whether more follow, so ask for one more.
    const { incidents } = await agents.listIncidents({ open, before, limit: limit + 1 });
    return { incidents: incidents.slice(0, limit), next: incidents[limit] && incidents[limit - 1]?.id };
  });
}

/** Shows the effect of an action without waiting for the next poll. */
export function refreshPolls(): Promise<void> {
  return queryClient.invalidateQueries({ queryKey: ["operate"] });
}

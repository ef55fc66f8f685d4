import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { GetStatusResponse } from "@vivim/client/protos/chain_pb.js";
import type { ReactNode } from "react";
import { chain } from "../node/clients.ts";
import { Alert } from "../ui/alert.tsx";

const POLL_MS = 5_000;
const POSTS_RULES_VERSION = 2;

/** The chain's status, which is polled until the chain has a rules-version. */
export function useRules(version: number): UseQueryResult<GetStatusResponse> {
  return useQuery({
    queryKey: ["rules"],
    queryFn: () => chain.getStatus({}),
    refetchInterval: ({ state }) => (state.data && state.data.rulesVersion < version ? POLL_MS : false),
  });
}

/** Says how to get posts and names on a chain whose rules still lack them. */
export function RulesNotice(): ReactNode {
  const { data: status } = useRules(POSTS_RULES_VERSION);
  if (!status || status.rulesVersion >= POSTS_RULES_VERSION) return null;
  return (
    <Alert variant="warning" className="m-3">
      Posts and names need rules-version {POSTS_RULES_VERSION}. <RulesActivation status={status} />
    </Alert>
  );
}

/** Says when or how a chain gets its next rules-version. It can skip none. */
export function RulesActivation({ status }: { status: GetStatusResponse }): ReactNode {
  const { rulesVersion, height, nextRulesHeight } = status;
  const next = rulesVersion + 1;
  return (
    <>
      This chain has version {rulesVersion}, and is at height {height}.{" "}
      {nextRulesHeight > 0n ? (
        `Version ${next} begins at height ${nextRulesHeight}.`
      ) : (
        <>
          Its operators must agree on a later height N, and run{" "}
          <code>vivim validators activate-rules {next} --height N</code> for each validator.
        </>
      )}
    </>
  );
}

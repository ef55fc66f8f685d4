import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { chain } from "../node/clients.ts";
import { Alert } from "../ui/alert.tsx";

const POLL_MS = 5_000;

/** Says how to get posts and names on a chain whose rules still lack them. */
export function RulesNotice(): ReactNode {
  const { data: status } = useQuery({
    queryKey: ["rules"],
    queryFn: () => chain.getStatus({}),
    refetchInterval: ({ state }) => (state.data?.rulesVersion === 1 ? POLL_MS : false),
  });
  if (status?.rulesVersion !== 1) return null;
  return (
    <Alert variant="warning" className="m-3">
      Posts and names need rules-version 2. This chain has version 1, and is at height {status.height}.{" "}
      {status.nextRulesHeight > 0n ? (
        `Version 2 begins at height ${status.nextRulesHeight}.`
      ) : (
        <>
          Its operators must agree on a later height N, and run{" "}
          <code>vivim validators activate-rules 2 --height N</code> for each validator.
        </>
      )}
    </Alert>
  );
}

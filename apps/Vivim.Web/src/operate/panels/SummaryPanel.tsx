import { type ClusterNode, MemberStatus } from "@vivim/client/protos/cluster_pb.js";
import { WorkerState } from "@vivim/client/protos/workers_pb.js";
import type { ReactNode } from "react";
import { Alert } from "../../ui/alert.tsx";
import { cn } from "../../ui/cn.ts";
import { cluster } from "../clients.ts";
import { formatNumber } from "../format.ts";
import { useNodes, usePoll, useStatus, useWorkers } from "../queries.ts";

/** The headline figures, with the node's problems and risks. A figure that cannot be refreshed is left blank. */
export function SummaryPanel(): ReactNode {
  const status = useStatus();
  const nodes = useNodes();
  const workers = useWorkers();
  const risks = usePoll("risks", () => cluster.listRisks({}), 10_000);
  return (
    <section aria-label="Summary" className="col-span-full space-y-4">
      {status.data?.problems.map((problem) => (
        <Alert key={problem} variant="warning">
          Not ready: {problem}
        </Alert>
      ))}
      {risks.data?.risks.map((risk) => (
        <Alert key={risk} variant="warning" className="wrap-anywhere">
          Risk: {risk}
        </Alert>
      ))}
      <dl className="grid grid-cols-2 gap-4 lg:grid-cols-4">
        <Figure label={status.data?.mining ? "Final height" : "Height"}>
          {status.isSuccess && formatNumber(status.data.height)}
        </Figure>
        <Figure label="In the pool">{status.isSuccess && formatNumber(status.data.poolPending)}</Figure>
        <Figure label="Nodes up">
          {nodes.isSuccess && (
            <Ratio
              count={nodes.data.nodes.filter(isUp).length}
              total={nodes.data.nodes.length + nodes.data.missing.length}
            />
          )}
        </Figure>
        <Figure label="Workers running">
          {workers.isSuccess && (
            <Ratio
              count={workers.data.workers.filter(({ state }) => state === WorkerState.RUNNING).length}
              total={workers.data.workers.length}
            />
          )}
        </Figure>
      </dl>
    </section>
  );
}

function isUp({ member, answered }: ClusterNode): boolean {
  return answered && member?.status === MemberStatus.UP && !member.unreachable;
}

function Figure({ label, children }: { label: string; children: ReactNode }): ReactNode {
  return (
    <div className="rounded-2xl border bg-card p-4">
      <dt className="text-sm text-muted-foreground">{label}</dt>
      <dd className="mt-1 text-2xl font-bold tabular-nums">{children || "–"}</dd>
    </div>
  );
}

function Ratio({ count, total }: { count: number; total: number }): ReactNode {
  return (
    <span className={cn(count < total && "text-warning")}>
      {count} <span className="text-base font-medium text-muted-foreground">of {total}</span>
    </span>
  );
}

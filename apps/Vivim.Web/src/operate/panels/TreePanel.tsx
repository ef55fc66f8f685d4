import type { Worker } from "@vivim/client/protos/workers_pb.js";
import { ChevronRight, Dot } from "lucide-react";
import { type ReactNode, useState } from "react";
import { useStore } from "../../device/store.ts";
import { Badge } from "../../ui/badge.tsx";
import { cn } from "../../ui/cn.ts";
import { Panel, PanelNote } from "../Panel.tsx";
import { cluster, supervision } from "../clients.ts";
import { describeCause, getEventId } from "../event-log.ts";
import { eventLog } from "../event-stream.ts";
import { formatNumber, formatTime } from "../format.ts";
import { usePoll, useWorkers } from "../queries.ts";
import { type Branch, buildTrees, sortChildren } from "../tree.ts";
import { WorkerBadge } from "./WorkerBadge.tsx";

const WORKER_PATH = /^\/system\/sharding\/workers\/[^/]+\/[^/]+$/;
const OPEN_AT_FIRST = ["", "/user"];

/** One crash causes several events, and only the first of them has the exception. */
const SHOWN_FAILURES = 3;

/** The actors as a tree, which opens by itself down to each failure. */
export function TreePanel(): ReactNode {
  const query = usePoll("hierarchy", fetchHierarchy, 5_000);
  const workers = useWorkers().data?.workers ?? [];
  const { events } = useStore(eventLog);
  return (
    <Panel
      title="Supervision tree"
      description="This node’s actors, and those of other nodes that recent events name."
      query={query}
    >
      {({ node, paths, cut }) => (
        <>
          <ul className="max-h-[70dvh] overflow-auto text-sm">
            {buildTrees(node, paths, events).map((root) => (
              <BranchItem key={root.name} branch={root} ownNode={node} workers={workers} />
            ))}
          </ul>
          {cut && <PanelNote>The node lists only its first {formatNumber(paths.length)} actors.</PanelNote>}
        </>
      )}
    </Panel>
  );
}

async function fetchHierarchy(): Promise<{ node: string; paths: string[]; cut: boolean }> {
  const [{ self }, { paths, cut }] = await Promise.all([cluster.status({}), supervision.actorHierarchy({})]);
  return { node: self?.name ?? "", paths, cut };
}

type BranchProps = { branch: Branch; ownNode: string; workers: Worker[] };

function BranchItem({ branch, ownNode, workers }: BranchProps): ReactNode {
  const { name, path, lastFailureMs, children } = branch;
  // The user's choice holds until the next failure below this branch.
  const [choice, setChoice] = useState<{ isOpen: boolean; lastFailureMs: bigint }>();
  const opensItself = lastFailureMs > 0n || OPEN_AT_FIRST.includes(path);
  const isOpen = choice && choice.lastFailureMs >= lastFailureMs ? choice.isOpen : opensItself;

  const hasFailed = branch.failures.length > 0;
  const worker = WORKER_PATH.test(path) ? workers.find(({ workerId }) => workerId === name) : undefined;
  const label = (
    <>
      <span
        title={path}
        className={cn("truncate", lastFailureMs > 0n && "text-destructive", (hasFailed || !path) && "font-bold")}
      >
        {name}
      </span>
      {hasFailed && <Badge variant="destructive">crashed</Badge>}
      {hasFailed && worker && <span className="text-xs text-muted-foreground">now</span>}
      {worker && <WorkerBadge worker={worker} />}
      {branch.node === ownNode && !branch.isListed && <Badge variant="secondary">not listed</Badge>}
    </>
  );
  return (
    <li aria-label={`${branch.node}${path}`}>
      {children.size > 0 ? (
        <button
          type="button"
          aria-expanded={isOpen}
          className="flex w-full items-center gap-1.5 rounded-lg py-1 pe-2 -outline-offset-2 hover:bg-muted"
          onClick={() => setChoice({ isOpen: !isOpen, lastFailureMs })}
        >
          <ChevronRight className={cn("size-4 shrink-0 text-muted-foreground", isOpen && "rotate-90")} />
          {label}
          <span className="text-xs text-muted-foreground">{children.size}</span>
        </button>
      ) : (
        <p className="flex items-center gap-1.5 py-1">
          <Dot className="size-4 shrink-0 text-muted-foreground" />
          {label}
        </p>
      )}
      {hasFailed && (
        <div className="ms-5 mb-1 space-y-1 rounded-lg bg-destructive/10 px-2.5 py-1.5 text-xs text-destructive">
          {branch.failures
            .slice(0, SHOWN_FAILURES)
            .reverse()
            .map((failure) => (
              <p key={getEventId(failure)}>
                {formatTime(failure.atMs)} · {describeCause(failure)}
              </p>
            ))}
        </div>
      )}
      {isOpen && children.size > 0 && (
        <ul className="ms-2 border-s sm:ps-2">
          {sortChildren(branch).map((child) => (
            <BranchItem key={child.name} branch={child} ownNode={ownNode} workers={workers} />
          ))}
        </ul>
      )}
    </li>
  );
}

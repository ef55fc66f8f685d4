import { type Worker, WorkerHealth, WorkerState } from "@vivim/client/protos/workers_pb.js";
import type { ReactNode } from "react";
import { Badge } from "../../ui/badge.tsx";
import { formatEnum } from "../format.ts";

/** A worker's state, or its health if it runs badly. */
export function WorkerBadge({ worker }: { worker: Worker }): ReactNode {
  const { answered, state, health } = worker;
  if (!answered) return <Badge variant="destructive">no answer</Badge>;
  if (state === WorkerState.FAILED) return <Badge variant="destructive">failed</Badge>;
  if (state !== WorkerState.RUNNING) return <Badge variant="warning">{formatEnum(WorkerState[state])}</Badge>;
  if (health === WorkerHealth.UNHEALTHY) return <Badge variant="destructive">unhealthy</Badge>;
  if (health === WorkerHealth.DEGRADED) return <Badge variant="warning">degraded</Badge>;
  return <Badge variant="success">running</Badge>;
}

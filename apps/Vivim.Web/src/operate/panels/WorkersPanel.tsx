import { OperatorRight } from "@vivim/client/protos/admissions_pb.js";
import { type Worker, WorkerHealth } from "@vivim/client/protos/workers_pb.js";
import { RotateCw } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Button } from "../../ui/button.tsx";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { Table, TableCell } from "../../ui/table.tsx";
import { toast } from "../../ui/toast.tsx";
import { Panel } from "../Panel.tsx";
import { workers } from "../clients.ts";
import { formatNumber, formatTime } from "../format.ts";
import { useRight, useWorkers } from "../queries.ts";
import { WorkerBadge } from "./WorkerBadge.tsx";

const COLUMNS = ["Worker", "State", "Since", "Node", "Done", "Waiting", "Failed", "In doubt", "Crashes"];

/** All workers with their task counts. A browser with the right can restart them. */
export function WorkersPanel(): ReactNode {
  const query = useWorkers();
  const canRestart = useRight(OperatorRight.RESTART_WORKERS);
  const columns = canRestart ? [...COLUMNS, <span className="sr-only">Actions</span>] : COLUMNS;
  return (
    <Panel
      title="Service workers"
      description="The workers of all nodes, and their durable tasks."
      isWide
      query={query}
    >
      {(list) => (
        <Table label="Workers" columns={columns}>
          {list.workers.map((worker) => (
            <WorkerRow key={worker.workerId} worker={worker} canRestart={canRestart} />
          ))}
        </Table>
      )}
    </Panel>
  );
}

function WorkerRow({ worker, canRestart }: { worker: Worker; canRestart: boolean }): ReactNode {
  const { workerId, metrics } = worker;
  const healthProblem = worker.health === WorkerHealth.HEALTHY ? "" : worker.healthMessage;
  return (
    <tr>
      <TableCell>
        <p className="font-semibold">{workerId}</p>
        <p className="max-w-64 text-xs whitespace-normal text-muted-foreground">{worker.note || healthProblem}</p>
      </TableCell>
      <TableCell>
        <WorkerBadge worker={worker} />
      </TableCell>
      <TableCell>{worker.sinceMs ? formatTime(worker.sinceMs) : "–"}</TableCell>
      <TableCell>{worker.node || "–"}</TableCell>
      <CountCell count={metrics?.done} />
      <CountCell count={metrics?.waiting} />
      <CountCell count={metrics?.failed} isProblem />
      <CountCell count={metrics?.inDoubt} isProblem />
      <CountCell count={metrics?.crashes} isProblem />
      {canRestart && (
        <TableCell className="py-1 text-end">
          <RestartButton workerId={workerId} />
        </TableCell>
      )}
    </tr>
  );
}

function CountCell({ count, isProblem }: { count: number | bigint | undefined; isProblem?: boolean }): ReactNode {
  return (
    <TableCell className={count && isProblem ? "font-bold text-destructive" : undefined}>
      {count === undefined ? "–" : formatNumber(count)}
    </TableCell>
  );
}

function RestartButton({ workerId }: { workerId: string }): ReactNode {
  const [isOpen, setOpen] = useState(false);

  async function restart(): Promise<void> {
    await workers.restart({ workerId });
    toast(`Restarting ${workerId}`);
  }

  return (
    <>
      <Button variant="ghost" size="sm" aria-label={`Restart ${workerId}`} onClick={() => setOpen(true)}>
        <RotateCw />
        Restart
      </Button>
      {isOpen && (
        <ConfirmDialog
          title={`Restart ${workerId}?`}
          description="The worker finishes its current work first, and keeps its waiting tasks."
          confirmLabel="Restart"
          onConfirm={restart}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  );
}

import {
  DiskState,
  type NodeStorageReport,
  type OtherDisk,
  StorageLocation,
  type StorageUse,
} from "@vivim/client/protos/cluster_pb.js";
import type { ReactNode } from "react";
import { Alert } from "../../ui/alert.tsx";
import { Table, TableCell } from "../../ui/table.tsx";
import { Panel } from "../Panel.tsx";
import { cluster } from "../clients.ts";
import { formatBytes, formatSpan } from "../format.ts";
import { usePoll } from "../queries.ts";

type Disk = NodeStorageReport | OtherDisk;

const COLUMNS = ["Part", "Size", "Per day", "Limit", "Bounded by"];

/** What uses each node's disk, what bounds it, and when it will be full. */
export function StoragePanel(): ReactNode {
  const query = usePoll("storage", () => cluster.showStorage({}), 15_000);
  return (
    <Panel title="Disks" isWide query={query}>
      {({ nodes }) => {
        // Every node sees the same tables.
        const shared = nodes.map((node) => node.parts.filter(isShared)).find((parts) => parts.length > 0);
        return (
          <div className="space-y-6">
            {nodes.map((node) => (
              <NodeDisk key={node.node} node={node} />
            ))}
            {shared && (
              <div className="space-y-2">
                <h3 className="font-bold">The cluster’s PostgreSQL</h3>
                <p className="text-sm">No node knows the free space of its disk, so watch that yourself.</p>
                <PartTable label="Storage in PostgreSQL" parts={shared} />
              </div>
            )}
          </div>
        );
      }}
    </Panel>
  );
}

function NodeDisk({ node }: { node: NodeStorageReport }): ReactNode {
  return (
    <div className="space-y-2">
      <h3 className="font-bold" title={node.folder}>
        Node {node.node}
      </h3>
      {node.problem && <Alert variant="warning">The report is incomplete: {node.problem}</Alert>}
      {node.state !== DiskState.UNSPECIFIED && (
        <>
          <Outlook node={node} disk={node} />
          {node.otherDisks.map((disk) => (
            <div key={disk.folder} className="space-y-2">
              <h4 className="text-sm font-semibold wrap-anywhere">Its other disk, in {disk.folder}</h4>
              <Outlook node={node} disk={disk} />
            </div>
          ))}
          <PartTable label={`Storage of ${node.node}`} parts={node.parts.filter((part) => !isShared(part))} />
        </>
      )}
    </div>
  );
}

function Outlook({ node, disk }: { node: NodeStorageReport; disk: Disk }): ReactNode {
  const reserve = formatBytes(node.minFreeBytes);
  return (
    <>
      {disk.state === DiskState.DROPS_CACHES && (
        <Alert variant="warning">
          The disk is nearly full. The node keeps no caches, and will refuse uploads below {reserve} free.
        </Alert>
      )}
      {disk.state === DiskState.REFUSES_UPLOADS && (
        <Alert variant="warning">
          The disk is nearly full. The node refuses uploads below {reserve} free, and the chain goes on with the rest.
        </Alert>
      )}
      <p className="text-sm">
        {formatBytes(disk.freeBytes)} of {formatBytes(disk.totalBytes)} are free.{" "}
        {describeForecast(disk, node.observedMs)}
      </p>
    </>
  );
}

function PartTable({ label, parts }: { label: string; parts: StorageUse[] }): ReactNode {
  return (
    <Table label={label} columns={COLUMNS}>
      {parts.map((part) => (
        <tr key={part.name}>
          <TableCell className="font-semibold">
            {part.name}
            {part.location === StorageLocation.OTHER_DISK && " (other disk)"}
          </TableCell>
          <TableCell>{formatBytes(part.bytes)}</TableCell>
          <TableCell>{describeGrowth(part.bytesPerDay)}</TableCell>
          <TableCell>{describeLimit(part)}</TableCell>
          <TableCell>{part.bound}</TableCell>
        </tr>
      ))}
    </Table>
  );
}

function describeForecast({ state, fullInMs }: Disk, observedMs: bigint): string {
  if (state === DiskState.REFUSES_UPLOADS) return "";
  if (observedMs === 0n) return "When it will be full is known once the node has run for ten minutes.";
  const outlook = fullInMs === undefined ? "not full within ten years" : `full in about ${formatSpan(fullInMs)}`;
  return `At the growth of the last ${formatSpan(observedMs)}, it is ${outlook}.`;
}

function describeGrowth(bytesPerDay: bigint | undefined): string {
  if (bytesPerDay === undefined) return "–";
  return `${bytesPerDay > 0n ? "+" : ""}${formatBytes(bytesPerDay)}`;
}

function describeLimit({ limitBytes, limitInMs }: StorageUse): string {
  if (limitBytes === undefined) return "–";
  if (limitInMs === undefined) return formatBytes(limitBytes);
  return `${formatBytes(limitBytes)}, ${limitInMs === 0n ? "reached" : `in ${formatSpan(limitInMs)}`}`;
}

function isShared(part: StorageUse): boolean {
  return part.location === StorageLocation.DATABASE;
}

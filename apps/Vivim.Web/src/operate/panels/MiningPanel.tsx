import type { BranchConflict, MinedBlock } from "@vivim/client/protos/mining_pb.js";
import type { ReactNode } from "react";
import { device } from "../../device/device.ts";
import { Alert } from "../../ui/alert.tsx";
import { Copyable } from "../../ui/copyable.tsx";
import { Table, TableCell } from "../../ui/table.tsx";
import { Panel } from "../Panel.tsx";
import { formatEnum, formatNumber, formatTime, shortenId } from "../format.ts";
import { useStatus } from "../queries.ts";

const PAUSES: Record<string, string> = {
  TOO_FEW_PEERS: "it hears too few other nodes",
  FINALITY_CONFLICT: "a finality conflict is open",
  ADOPTING: "it is adopting another branch",
};

const STAGES: Record<string, string> = {
  OPEN: "A heavier branch forks below the last final block. This node executes nothing until an operator chooses.",
  KEPT: "This node has kept its own branch, and never follows the other.",
  ADOPTING: "This node is stopping, and rebuilds its chain on the other branch at its next start.",
  REBUILDING: "This node is rebuilding its chain on the other branch.",
  ADOPTED: "This node has adopted the other branch.",
};

/** The head of a mined chain, why the node does not mine, and its last conflict. Other chains have no such panel. */
export function MiningPanel(): ReactNode {
  const query = useStatus();
  if (!device.genesis.work) return null;
  return (
    <Panel title="Mining" isWide query={query}>
      {({ mining, height }) =>
        mining && (
          <>
            {mining.pause && (
              <Alert variant="warning">
                This node does not mine: {PAUSES[mining.pause] ?? formatEnum(mining.pause)}.
              </Alert>
            )}
            <Blocks label="Head" blocks={{ Head: mining.head }} />
            <p className="text-sm text-muted-foreground">
              A block is final at a depth of {mining.finalityDepth}.{" "}
              {height > 0n ? `The last final block is ${formatNumber(height)}.` : "No block is final yet."} The next
              block takes about {formatNumber(BigInt(mining.nextWork))} hashes, for a block every{" "}
              {formatNumber(mining.intervalMs / 1000)} s.
            </p>
            {mining.conflict && <Conflict conflict={mining.conflict} />}
          </>
        )
      }
    </Panel>
  );
}

function Conflict({ conflict: { stage, common, own, rival } }: { conflict: BranchConflict }): ReactNode {
  const isOpen = stage === "OPEN";
  return (
    <>
      <Alert variant={isOpen ? "destructive" : "default"}>
        <strong>Finality conflict.</strong> {STAGES[stage] ?? `Its stage is ${formatEnum(stage)}.`}
      </Alert>
      <Blocks label="Conflict" blocks={{ "Last in common": common, "Own head": own, "Other head": rival }} />
      {isOpen && <Copyable label="To keep this node's branch" value="vivim chain keep" />}
      {isOpen && rival && <Copyable label="To adopt the other branch" value={`vivim chain adopt ${rival.blockId}`} />}
    </>
  );
}

function Blocks({ label, blocks }: { label: string; blocks: Record<string, MinedBlock | undefined> }): ReactNode {
  return (
    <Table label={label} columns={["Block", "Height", "Id", "Time", "Total work"]}>
      {Object.entries(blocks).map(
        ([name, block]) =>
          block && (
            <tr key={name}>
              <TableCell className="font-semibold">{name}</TableCell>
              <TableCell>{formatNumber(block.height)}</TableCell>
              <TableCell>
                <code title={block.blockId}>{shortenId(block.blockId)}</code>
              </TableCell>
              <TableCell>{formatTime(block.timeMs)}</TableCell>
              <TableCell>{formatNumber(BigInt(block.totalWork))}</TableCell>
            </tr>
          ),
      )}
    </Table>
  );
}

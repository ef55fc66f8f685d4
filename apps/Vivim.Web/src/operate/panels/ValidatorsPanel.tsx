import type { ValidatorEntry } from "@vivim/client/protos/chain_pb.js";
import type { ReactNode } from "react";
import { device } from "../../device/device.ts";
import { chain } from "../../node/clients.ts";
import { Badge } from "../../ui/badge.tsx";
import { Table, TableCell } from "../../ui/table.tsx";
import { Panel } from "../Panel.tsx";
import { formatNumber, shortenId } from "../format.ts";
import { useNodes, usePoll } from "../queries.ts";

/** The chain's validators, and the nodes of this cluster that run them. */
export function ValidatorsPanel(): ReactNode {
  const query = usePoll("validators", () => chain.listValidators({}));
  const nodes = useNodes().data?.nodes;
  return (
    <Panel
      title="Validators"
      description={device.genesis.work && "They vote on proposals, and make no blocks."}
      query={query}
    >
      {({ validators }) => (
        <Table label="Validators" columns={["Key", "Power", "Node", "Status"]}>
          {validators.map((entry) => (
            <tr key={entry.validator}>
              <TableCell>
                <code title={entry.validator}>{shortenId(entry.validator)}</code>
              </TableCell>
              <TableCell>
                {formatNumber(entry.power)}
                {entry.nextPower !== entry.power && ` → ${formatNumber(entry.nextPower)}`}
              </TableCell>
              <TableCell>{nodes?.find((node) => node.validators.includes(entry.validator))?.name ?? "–"}</TableCell>
              <TableCell>
                <ValidatorBadge entry={entry} />
              </TableCell>
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  );
}

function ValidatorBadge({ entry }: { entry: ValidatorEntry }): ReactNode {
  if (entry.jailHeight > 0n) return <Badge variant="destructive">jailed at {formatNumber(entry.jailHeight)}</Badge>;
  if (entry.isCapped) return <Badge variant="destructive">capped: had not signed</Badge>;
  if (entry.isNextProposer && !device.genesis.work) return <Badge variant="success">proposes next</Badge>;
  return <Badge variant="secondary">{entry.power > 0n ? "in the set" : "incoming"}</Badge>;
}

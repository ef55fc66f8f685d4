import { CostGroup, type CostReport, type CostRow } from "@vivim/client/protos/keys_pb.js";
import type { ReactNode } from "react";
import { Table, TableCell } from "../../ui/table.tsx";
import { Panel, PanelNote } from "../Panel.tsx";
import { apiKeys } from "../clients.ts";
import { formatMicros, formatNumber } from "../format.ts";
import { usePoll } from "../queries.ts";

const COLUMNS = ["Model", "Cost", "Reserved", "Calls", "In doubt", "Input tokens", "Output tokens"];

/** This month's calls and their cost, by model. */
export function CostsPanel(): ReactNode {
  const query = usePoll("costs", fetchMonthlyCosts, 15_000);
  return (
    <Panel title="Cost this month" isWide query={query}>
      {({ rows, total }) =>
        rows.length === 0 ? (
          <PanelNote>No model has been called this month.</PanelNote>
        ) : (
          <Table label="Cost by model" columns={COLUMNS}>
            {rows.map((row) => (
              <Row key={row.name} row={row} />
            ))}
            {total && <Row row={total} isTotal />}
          </Table>
        )
      }
    </Panel>
  );
}

function fetchMonthlyCosts(): Promise<CostReport> {
  const now = new Date();
  const sinceMs = BigInt(Date.UTC(now.getUTCFullYear(), now.getUTCMonth()));
  return apiKeys.getCostReport({ filter: { sinceMs }, group: CostGroup.MODEL });
}

function Row({ row, isTotal }: { row: CostRow; isTotal?: boolean }): ReactNode {
  return (
    <tr className={isTotal ? "font-bold" : undefined}>
      <TableCell>{isTotal ? "Total" : row.name}</TableCell>
      <TableCell>{formatMicros(row.costMicros)}</TableCell>
      <TableCell>{formatMicros(row.reservedMicros)}</TableCell>
      <TableCell>{formatNumber(row.calls)}</TableCell>
      <TableCell>{formatNumber(row.callsInDoubt)}</TableCell>
      <TableCell>{formatNumber(row.inputTokens)}</TableCell>
      <TableCell>{formatNumber(row.outputTokens)}</TableCell>
    </tr>
  );
}

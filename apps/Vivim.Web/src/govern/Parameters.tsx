import type { GetGovernanceResponse, ParameterEntry } from "@vivim/client/protos/governance_pb.js";
import type { ReactNode } from "react";
import { formatNumber } from "../operate/format.ts";
import { Table, TableCell } from "../ui/table.tsx";
import { formatValue } from "./format.ts";

/** The chain's parameters, with the values that a proposal may ask for. */
export function Parameters({ overview }: { overview: GetGovernanceResponse }): ReactNode {
  const { parameters, hasTokens, height, epoch, rulesVersion } = overview;
  return (
    <div className="grid grid-cols-1 gap-2 p-4">
      <p className="text-sm text-muted-foreground">
        At height {formatNumber(height)}
        {hasTokens && `, in epoch ${formatNumber(epoch)}`}, under rules-version {rulesVersion}.
        {hasTokens && " Changing a parameter with * needs yes from more than two thirds of the voting power."}
      </p>
      <Table label="Parameters" columns={["Parameter", "Value and range"]}>
        {parameters.map((parameter) => (
          <tr key={parameter.name} className="align-top">
            <th scope="row" className="py-2.5 pe-4 text-start font-normal">
              <span translate="no" className="font-semibold">
                {parameter.name}
                {parameter.needsSupermajority && "*"}
              </span>
              <p className="text-xs text-muted-foreground">{parameter.description}</p>
            </th>
            <TableCell className="whitespace-normal">
              <span className="font-semibold">{formatValue(parameter.unit, parameter.value)}</span>
              <p className="text-xs text-muted-foreground">{describeRange(parameter)}</p>
            </TableCell>
          </tr>
        ))}
      </Table>
    </div>
  );
}

function describeRange({ isFixed, unit, min, max }: ParameterEntry): string {
  return isFixed ? "Fixed" : `${formatValue(unit, min)} to ${formatValue(unit, max)}`;
}

import type { ElectorEntry } from "@vivim/client/protos/governance_pb.js";
import type { ReactNode } from "react";
import { formatNumber } from "../operate/format.ts";
import { Mention } from "../people/Name.tsx";
import { cn } from "../ui/cn.ts";
import { Table, TableCell } from "../ui/table.tsx";
import { Account } from "./Account.tsx";
import { CHOICES } from "./choices.ts";

/** The validators that may vote on a proposal, and how each has voted. */
export function Electors({ electors }: { electors: ElectorEntry[] }): ReactNode {
  return (
    <Table label="Validators" columns={["Validator", "Power", "Vote"]}>
      {electors.map(({ elector, weight, choice, voter }) => {
        const vote = CHOICES.find((one) => one.choice === choice);
        return (
          <tr key={elector}>
            <TableCell className="whitespace-normal">
              <Account did={elector} />
              {voter && (
                <p className="text-xs text-muted-foreground wrap-anywhere">
                  appointed <Mention did={voter} />
                </p>
              )}
            </TableCell>
            <TableCell>{formatNumber(weight)}</TableCell>
            <TableCell className={cn(vote ? ["font-semibold", vote.color] : "text-muted-foreground")}>
              {vote?.label ?? "None"}
            </TableCell>
          </tr>
        );
      })}
    </Table>
  );
}

import type { GetGovernanceResponse } from "@vivim/client/protos/governance_pb.js";
import type { ReactNode } from "react";
import { getViewer } from "../device/device.ts";
import { Figure } from "./Figure.tsx";
import { formatTokens } from "./format.ts";
import { useBalance } from "./queries.ts";

/** The chain's tokens, and the user's. */
export function Treasury({ overview }: { overview: GetGovernanceResponse }): ReactNode {
  const viewer = getViewer();
  return (
    <dl className="grid grid-cols-2 gap-3">
      <Figure label="Treasury">{formatTokens(overview.treasury)}</Figure>
      <Figure label="Spendable now">{formatTokens(overview.spendable)}</Figure>
      <Figure label="Supply">{formatTokens(overview.supply)}</Figure>
      {viewer ? <Balance did={viewer} /> : <Figure label="Deposit">{formatTokens(overview.nextDeposit)}</Figure>}
    </dl>
  );
}

function Balance({ did }: { did: string }): ReactNode {
  const { data, error } = useBalance(did);
  const placeholder = error ? "Not available" : "…";
  return <Figure label="Your balance">{data === undefined ? placeholder : formatTokens(data)}</Figure>;
}

import { type GetGovernanceResponse, ParameterUnit, type PlannedUpgrade } from "@vivim/client/protos/governance_pb.js";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { formatNumber } from "../operate/format.ts";
import { pluralize } from "../text/format.ts";
import { Alert } from "../ui/alert.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Progress } from "../ui/progress.tsx";
import { Account } from "./Account.tsx";
import { formatValue } from "./format.ts";
import { getShare } from "./tally.ts";

/** What has passed and awaits its height: an upgrade, and changes of parameters. */
export function Schedule({ overview }: { overview: GetGovernanceResponse }): ReactNode {
  const { upgrade, scheduled, parameters, height } = overview;
  const getUnit = (name: string) => parameters.find((one) => one.name === name)?.unit ?? ParameterUnit.UNSPECIFIED;
  return (
    <>
      {upgrade && <Upgrade upgrade={upgrade} height={height} />}
      {scheduled.length > 0 && (
        <Card aria-label="Scheduled changes">
          <CardTitle>Scheduled changes</CardTitle>
          <ul className="grid gap-2">
            {scheduled.map((change) => (
              <li key={change.proposalId}>
                {change.name} becomes <strong>{formatValue(getUnit(change.name), change.value)}</strong>
                <p className="text-sm text-muted-foreground">
                  <Due decision={change} height={height} />
                </p>
              </li>
            ))}
          </ul>
        </Card>
      )}
    </>
  );
}

function Upgrade({ upgrade, height }: { upgrade: PlannedUpgrade; height: bigint }): ReactNode {
  const { version, postponements, signals, signalledPower, neededPower, isSupported } = upgrade;
  return (
    <Card aria-label="Planned upgrade">
      <CardTitle>Upgrade to rules-version {version}</CardTitle>
      <CardDescription>
        <Due decision={upgrade} height={height} />
        {postponements > 0 && ` It was postponed ${pluralize(postponements, "time")} for lack of signals.`}
      </CardDescription>
      <Progress label="Signals" value={getShare(signalledPower, neededPower)} />
      <p className="text-sm">
        Validators with a power of {formatNumber(signalledPower)} have signalled these rules. The upgrade needs{" "}
        {formatNumber(neededPower)}.
      </p>
      {signals.length > 0 && (
        <ul aria-label="Validators that have signalled" className="flex flex-wrap gap-x-4 text-sm">
          {signals.map((did) => (
            <li key={did}>
              <Account did={did} />
            </li>
          ))}
        </ul>
      )}
      {!isSupported && (
        <Alert variant="warning">This node lacks these rules. Unless it is upgraded, it stops when they begin.</Alert>
      )}
    </Card>
  );
}

function Due({ decision, height }: { decision: { proposalId: bigint; height: bigint }; height: bigint }): ReactNode {
  return (
    <>
      At height {formatNumber(decision.height)}, in {pluralize(Number(decision.height - height), "block")}, by{" "}
      <Link href={`/govern/${decision.proposalId}`} className="link">
        proposal {decision.proposalId}
      </Link>
      .
    </>
  );
}

import { OperatorRight } from "@vivim/client/protos/admissions_pb.js";
import { type ReactNode, useState } from "react";
import { Panel } from "../Panel.tsx";
import { agents } from "../clients.ts";
import { usePoll, useRight } from "../queries.ts";
import { ClosedDecisions, PAGE_SIZE } from "./ClosedDecisions.tsx";

/** What became of the decisions. A browser with the right can override them. */
export function RecentDecisionsPanel(): ReactNode {
  const [before, setBefore] = useState(0n);
  const [showsAll, setShowsAll] = useState(false);
  const query = usePoll(`recent-decisions ${before} ${showsAll}`, () =>
    agents.listDecisions({ closed: true, skipNoAction: !showsAll, before, limit: PAGE_SIZE }),
  );
  const canOversee = useRight(OperatorRight.OVERSEE_AGENTS);
  // The checkbox stays while the other list loads, and so keeps the focus.
  const page = { data: { decisions: query.data?.decisions }, error: query.error };
  return (
    <Panel title="Recent decisions" description="The closed ones, newest first." query={page}>
      {({ decisions }) => (
        <>
          <label className="flex items-center gap-2 text-sm">
            <input
              type="checkbox"
              className="size-4 accent-primary"
              checked={showsAll}
              onChange={(event) => {
                setShowsAll(event.target.checked);
                setBefore(0n);
              }}
            />
            Also show “no action”
          </label>
          {decisions && (
            <ClosedDecisions
              decisions={decisions}
              before={before}
              onPage={setBefore}
              undo={canOversee ? (request) => agents.overrideDecision(request) : undefined}
              object={
                canOversee ? ({ id, reason }) => agents.rateDecision({ id, good: false, note: reason }) : undefined
              }
            />
          )}
        </>
      )}
    </Panel>
  );
}

import { type Decision, DecisionState } from "@vivim/client/protos/agents_pb.js";
import type { ReactNode } from "react";
import { Panel, PanelNote } from "../Panel.tsx";
import { agents } from "../clients.ts";
import { usePoll } from "../queries.ts";
import { DecisionItem } from "./DecisionItem.tsx";

const LIMIT = 20;

/** What became of the newest decisions. */
export function RecentDecisionsPanel(): ReactNode {
  const query = usePoll("recent-decisions", loadClosed);
  return (
    <Panel title="Recent decisions" description={`The closed ones among the newest ${LIMIT}.`} query={query}>
      {(decisions) =>
        decisions.length === 0 ? (
          <PanelNote>None yet.</PanelNote>
        ) : (
          <ul className="space-y-3">
            {decisions.map((decision) => (
              <DecisionItem key={decision.id} decision={decision} />
            ))}
          </ul>
        )
      }
    </Panel>
  );
}

async function loadClosed(): Promise<Decision[]> {
  const { decisions } = await agents.listDecisions({ limit: LIMIT });
  return decisions.filter((decision) => decision.state >= DecisionState.DONE);
}

import { type ReactNode, useState } from "react";
import { Panel } from "../Panel.tsx";
import { moderation } from "../clients.ts";
import { ClosedDecisions, PAGE_SIZE } from "../panels/ClosedDecisions.tsx";
import { usePoll } from "../queries.ts";

const POLL_INTERVAL_MS = 5_000;

/** What became of the agent's proposals, so that a moderator can take an approval back. */
export function DecidedPanel(): ReactNode {
  const [before, setBefore] = useState(0n);
  const query = usePoll(
    `decided ${before}`,
    () => moderation.listClosedDecisions({ before, limit: PAGE_SIZE }),
    POLL_INTERVAL_MS,
  );
  return (
    <Panel title="Recent decisions" description="The agent’s labels and proposals, newest first." isWide query={query}>
      {({ decisions }) => (
        <ClosedDecisions
          decisions={decisions}
          before={before}
          onPage={setBefore}
          undo={(request) => moderation.undoDecision(request)}
        />
      )}
    </Panel>
  );
}

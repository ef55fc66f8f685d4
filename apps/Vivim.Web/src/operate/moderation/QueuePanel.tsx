import type { QueueItem } from "@vivim/client/protos/moderation_pb.js";
import { type ReactNode, useState } from "react";
import { Statement } from "../../moderation/Statement.tsx";
import { pluralize } from "../../text/format.ts";
import { Button } from "../../ui/button.tsx";
import { Panel, PanelNote } from "../Panel.tsx";
import { moderation } from "../clients.ts";
import { DecisionItem } from "../panels/DecisionItem.tsx";
import { usePoll } from "../queries.ts";
import { ContentView, PersonLink, QueueFacts, ReportView } from "./Evidence.tsx";
import { QueueActions } from "./QueueActions.tsx";

const POLL_INTERVAL_MS = 5_000;

/** Everything that waits for a moderator. */
export function QueuePanel(): ReactNode {
  const [offset, setOffset] = useState(0);
  const query = usePoll(`queue ${offset}`, () => moderation.listQueue({ offset }), POLL_INTERVAL_MS);
  if (offset > 0 && query.data?.items.length === 0) setOffset(0);
  return (
    <Panel title="Queue" description="Reports, appeals and agents’ proposals, oldest first." isWide query={query}>
      {(page) => {
        const next = offset + page.items.length;
        return (
          <QueueFacts value={page}>
            {page.total === 0 && <PanelNote>Nothing waits for a moderator.</PanelNote>}
            {page.items.map((item) => (
              <Item key={`${item.subject?.target} ${item.appealed?.id} ${item.proposal?.id}`} item={item} />
            ))}
            <div className="flex gap-2 empty:hidden">
              {offset > 0 && (
                <Button variant="secondary" size="sm" onClick={() => setOffset(0)}>
                  Back to the oldest
                </Button>
              )}
              {next < page.total && (
                <Button variant="secondary" size="sm" onClick={() => setOffset(next)}>
                  Show more ({page.total - next})
                </Button>
              )}
            </div>
          </QueueFacts>
        );
      }}
    </Panel>
  );
}

function Item({ item }: { item: QueueItem }): ReactNode {
  const { subject, reports, appealed, proposal } = item;
  return (
    <article className="space-y-3 rounded-xl border p-3 text-sm wrap-anywhere">
      <h3 className="font-bold">{getTitle(item)}</h3>
      {subject && <ContentView content={subject} />}
      <div className="ms-6 space-y-2 empty:hidden">
        {item.context.map((other, index) => (
          <ContentView key={index} lead={other.relation} content={other} />
        ))}
      </div>
      {reports.map((report) => (
        <ReportView key={report.id} report={report} />
      ))}
      {appealed && (
        <>
          <p>Taken down for this reason:</p>
          <Statement text={appealed.reason} />
        </>
      )}
      {appealed?.appeals
        .filter((appeal) => !appeal.rejection)
        .map(({ author, text }) => (
          <div key={author} className="space-y-2">
            <p>
              <PersonLink did={author} /> appeals:
            </p>
            <Statement text={text} />
          </div>
        ))}
      {proposal && (
        <ul>
          <DecisionItem
            decision={proposal}
            shown={[subject?.target ?? "", ...item.context.map((other) => other.target)]}
          />
        </ul>
      )}
      <QueueActions item={item} />
    </article>
  );
}

function getTitle({ reports, appealed, proposal }: QueueItem): string {
  if (appealed) return "An appeal";
  return proposal ? "An agent’s proposal" : pluralize(reports.length, "report");
}

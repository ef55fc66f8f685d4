import { CheckCheck } from "lucide-react";
import type { ReactNode } from "react";
import { Page } from "../app/Page.tsx";
import { FoldedText } from "../posts/FoldedText.tsx";
import { EmptyState } from "../ui/list.tsx";
import { EntryStatus } from "./EntryStatus.tsx";
import { useOutbox } from "./pending.ts";

/** The user's actions that are not on the chain yet. */
export function OutboxPage(): ReactNode {
  const entries = useOutbox();
  return (
    <Page title="Outbox" hasBack>
      {entries.length === 0 && (
        <EmptyState icon={CheckCheck} title="Everything is sent">
          What you do while the node is unreachable waits here.
        </EmptyState>
      )}
      <ul>
        {entries.map((pending) => (
          <li key={pending.id} className="grid grid-cols-1 gap-1.5 border-b px-4 pt-3 pb-2">
            <h2 className="overflow-hidden font-semibold">{pending.entry.summary}</h2>
            <FoldedText text={pending.entry.content?.text ?? ""} />
            <EntryStatus pending={pending} />
          </li>
        ))}
      </ul>
    </Page>
  );
}

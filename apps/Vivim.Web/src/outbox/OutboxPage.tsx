import { CheckCheck } from "lucide-react";
import type { ReactNode } from "react";
import { Page } from "../app/Page.tsx";
import { getViewer } from "../device/device.ts";
import { useStore } from "../device/store.ts";
import { unsentMessages } from "../messages/summary.ts";
import { PostContent } from "../posts/PostContent.tsx";
import { EmptyState } from "../ui/list.tsx";
import { EntryStatus } from "./EntryStatus.tsx";
import { useOutbox } from "./pending.ts";
import { UnsentMessageRow } from "./UnsentMessageRow.tsx";

/** The user's actions that are not on the chain yet, and the messages that have not left. */
export function OutboxPage(): ReactNode {
  const entries = useOutbox();
  const messages = useStore(unsentMessages);
  return (
    <Page title="Outbox" hasBack>
      {entries.length === 0 && (!getViewer() || messages?.length === 0) && (
        <EmptyState icon={CheckCheck} title="Everything is sent">
          What you do while the node is unreachable waits here.
        </EmptyState>
      )}
      <ul>
        {entries.map((pending) => (
          <li key={pending.id} className="grid grid-cols-1 gap-1.5 border-b px-4 pt-3 pb-2">
            <h2 className="overflow-hidden font-semibold">{pending.entry.summary}</h2>
            {pending.entry.content && <PostContent content={{ ...pending.entry.content, attachments: [] }} />}
            <EntryStatus pending={pending} />
          </li>
        ))}
        {messages?.map((message) => (
          <UnsentMessageRow key={message.id} message={message} />
        ))}
      </ul>
    </Page>
  );
}

// The search in this browser's messages, for one chat or for all.
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { MAX_RESULTS, searchMessages } from "@vivim/client/internal/messages/search.ts";
import { Search } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { requireSession } from "../device/device.ts";
import { getMessageDevice } from "../messages/device.ts";
import { clock } from "../node/clock.ts";
import { concealBody } from "../posts/content-warning.ts";
import { formatRecent } from "../text/format.ts";
import { createMatcher, skipToMatch } from "../text/matcher.ts";
import { excerpt } from "../text/plain.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { useDebounced } from "../ui/hooks.ts";
import { Input } from "../ui/input.tsx";
import { ConversationId, ConversationName, PersonName } from "./ChatIdentity.tsx";
import { getMessageHref } from "./address.ts";
import { describeMessage } from "./conversation/describe.ts";
import { getTimeMs } from "./conversation/layout.ts";
import { useConversations } from "./queries.ts";

const TYPING_PAUSE_MS = 200;

type FieldProps = { label: string; value: string; onChange: (value: string) => void };

/** The text box of the search. */
export function SearchField({ label, value, onChange }: FieldProps): ReactNode {
  return (
    <div className="relative">
      <Search className="pointer-events-none absolute top-2.5 left-3 size-4 text-muted-foreground" />
      <Input
        type="search"
        aria-label={label}
        placeholder={label}
        className="h-9 rounded-full border-transparent bg-muted pl-9 sm:text-sm"
        value={value}
        onChange={({ target }) => onChange(target.value)}
      />
    </div>
  );
}

/** With `onChoose`, the results are of the open chat, and stay on its page. */
type ResultsProps = { conversations: string[]; query: string; onChoose?: () => void };

/** The messages that match a query, each a link to its place in its chat. */
export function SearchResults({ conversations, query, onChoose }: ResultsProps): ReactNode {
  const words = useDebounced(query.trim(), TYPING_PAUSE_MS);
  const { data: found, error } = useQuery({
    queryKey: ["messages", "search", conversations.toSorted(), words],
    queryFn: ({ signal }) => searchMessages(getMessageDevice(), conversations, createMatcher(words), signal),
    enabled: words !== "",
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  if (!words || !found) return <ErrorAlert error={error} className="m-2" />;
  const note =
    found.length === 0
      ? "No message has these words."
      : found.length === MAX_RESULTS && `These are the newest ${MAX_RESULTS}.`;
  return (
    <>
      <ul aria-label="Results">
        {found.map((message) => (
          <Result key={message.id} message={message} words={words} onChoose={onChoose} />
        ))}
      </ul>
      <p role="status" className="px-4 py-2 text-sm text-muted-foreground empty:hidden">
        {note}
      </p>
    </>
  );
}

function Result({ message, words, onChoose }: { message: Message; words: string; onChoose?: () => void }): ReactNode {
  const { conversation, sender, content, attachments } = message;
  const roster = useConversations().data?.find(({ id }) => id === conversation)?.roster;
  const text = excerpt(
    skipToMatch([concealBody(content.text), ...attachments.map(({ name }) => name)].join(" "), words),
    160,
  );
  const author = sender === requireSession().did ? "You" : <PersonName did={sender} />;
  return (
    <li>
      <Link
        href={getMessageHref(message)}
        replace={onChoose !== undefined}
        className="grid grid-cols-1 px-4 py-2 -outline-offset-2 hover:bg-muted/60"
        onClick={onChoose}
      >
        <span className="flex items-baseline justify-between gap-2">
          <span className="truncate font-semibold">
            {onChoose ? author : <ConversationName id={conversation} roster={roster} />}
          </span>
          <span className="shrink-0 text-xs text-muted-foreground">
            {formatRecent(getTimeMs(message), clock.now())}
          </span>
        </span>
        {!onChoose && <ConversationId id={conversation} />}
        <bdi className="line-clamp-2 text-sm text-muted-foreground">
          {text ? `${content.ai && "AI: "}${text}` : describeMessage(message)}
        </bdi>
      </Link>
    </li>
  );
}

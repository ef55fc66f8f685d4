import { type MessageState, ThreadPrimitive } from "@assistant-ui/react";
import { ArrowDown } from "lucide-react";
import type { ReactNode } from "react";
import { clock } from "../../node/clock.ts";
import { formatDay, pluralize } from "../../text/format.ts";
import { Button } from "../../ui/button.tsx";
import { cn } from "../../ui/cn.ts";
import { UnreadBadge } from "../UnreadBadge.tsx";
import { getTimeMs, type Row } from "./layout.ts";
import type { Timeline } from "./timeline.ts";

/** `intro` stands above the first message. */
type Props = { timeline: Timeline; intro: ReactNode; renderRow: (row: Row) => ReactNode };

/** The scrolling messages of a conversation, with the dividers of the days and of the unread ones. */
export function MessageLog({ timeline, intro, renderRow }: Props): ReactNode {
  const { logRef, dividerCount, isFollowing, showEnd, query } = timeline;

  function renderMessage({ metadata }: MessageState): ReactNode {
    const row = metadata.custom.source as Row | undefined;
    if (!row) return null;
    const { message } = row;
    return (
      <div
        data-id={message.id}
        data-order={`${message.sequence}`}
        data-unread={row.isUnread || undefined}
        data-divider={row.hasDivider || undefined}
        data-cut={row.isCut || undefined}
        className={cn("px-3", row.startsGroup ? "pt-1.5" : "pt-0.5")}
      >
        {row.startsDay && (
          <h3 className="pt-1 pb-2 text-center text-xs font-semibold text-muted-foreground">
            {formatDay(getTimeMs(message), clock.now())}
          </h3>
        )}
        {row.hasDivider && (
          <p className="flex items-center gap-3 pt-1 pb-2 text-xs font-semibold text-primary *:h-px *:grow *:bg-primary/40">
            <span />
            {pluralize(dividerCount, "unread message")}
            <span />
          </p>
        )}
        {renderRow(row)}
      </div>
    );
  }

  return (
    <div className="relative flex min-h-0 grow flex-col">
      <div
        ref={logRef}
        role="log"
        aria-label="Messages"
        tabIndex={0}
        className="relative min-h-0 grow overflow-x-hidden overflow-y-auto overscroll-contain -outline-offset-2 [overflow-anchor:none]"
      >
        <div className="flex min-h-full flex-col justify-end pb-2">
          <div className="flex grow flex-col justify-center not-empty:pt-2">{intro}</div>
          <ThreadPrimitive.Messages>{({ message }) => renderMessage(message)}</ThreadPrimitive.Messages>
        </div>
      </div>
      {!isFollowing && (
        <div className="absolute end-3 bottom-3 flex flex-col items-center gap-1">
          <UnreadBadge count={query.data?.unread.length ?? 0} />
          <Button variant="outline" size="icon" aria-label="Scroll to the end" className="shadow-md" onClick={showEnd}>
            <ArrowDown />
          </Button>
        </div>
      )}
    </div>
  );
}

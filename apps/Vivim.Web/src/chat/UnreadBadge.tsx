import { MAX_COUNTED } from "@vivim/client/internal/messages/history.ts";
import type { ReactNode } from "react";
import { Badge } from "../ui/badge.tsx";
import { cn } from "../ui/cn.ts";

/** The number of a chat's unread messages, if it has any. That of a muted chat is grey. */
export function UnreadBadge({ count, isMuted }: { count: number; isMuted?: boolean }): ReactNode {
  if (count === 0) return null;
  const shown = count < MAX_COUNTED ? `${count}` : `${MAX_COUNTED - 1}+`;
  return (
    <Badge
      role="img"
      aria-label={`${shown} unread`}
      className={cn("min-w-5 shrink-0 justify-center px-1.5", isMuted && "bg-muted-foreground text-background")}
    >
      {shown}
    </Badge>
  );
}

import { MAX_TEXT_BYTES } from "@vivim/client/internal/protocol/document.ts";
import { utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import type { ReactNode } from "react";
import { cn } from "../ui/cn.ts";

/** How much room a text has left. The chain's limit is in bytes of UTF-8. */
export function LengthCounter({ text }: { text: string }): ReactNode {
  const used = utf8(text).length;
  const isOver = used > MAX_TEXT_BYTES;
  return (
    <span
      title="Bytes left"
      className={cn(
        "flex items-center gap-2 text-sm tabular-nums",
        isOver ? "text-destructive" : "text-muted-foreground",
      )}
    >
      {(MAX_TEXT_BYTES - used).toLocaleString("en")}
      <span className="sr-only"> bytes left</span>
      <svg aria-hidden viewBox="0 0 24 24" fill="none" strokeWidth={3} className="size-6 -rotate-90">
        <circle cx={12} cy={12} r={10} className="stroke-border" />
        <circle
          cx={12}
          cy={12}
          r={10}
          pathLength={MAX_TEXT_BYTES}
          strokeDasharray={`${used} ${MAX_TEXT_BYTES}`}
          className={isOver ? "stroke-destructive" : "stroke-primary"}
        />
      </svg>
    </span>
  );
}

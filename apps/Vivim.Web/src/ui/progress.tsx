import type { ReactNode } from "react";
import { cn } from "./cn.ts";

type Props = { label: string; value: number; className?: string };

/** A bar in the current text color. `value` runs from 0 to 1. */
export function Progress({ label, value, className }: Props): ReactNode {
  const percent = Math.round(100 * Math.min(1, Math.max(0, value || 0)));
  return (
    <div
      role="progressbar"
      aria-label={label}
      aria-valuenow={percent}
      className={cn("h-1.5 w-full overflow-hidden rounded-full bg-border text-primary", className)}
    >
      <div
        className="h-full bg-current motion-safe:transition-[width] forced-colors:bg-[Highlight]"
        style={{ width: `${percent}%` }}
      />
    </div>
  );
}

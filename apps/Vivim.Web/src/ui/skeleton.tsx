import type { ReactNode } from "react";
import { cn } from "./cn.ts";

/** Holds the place of something that is loading. */
export function Skeleton({ className }: { className?: string }): ReactNode {
  return <div className={cn("h-3.5 rounded-lg bg-muted motion-safe:animate-pulse", className)} />;
}

/** Takes the room of a button's likely label, without claiming it. */
export function LoadingLabel({ children }: { children: string }): ReactNode {
  return (
    <span role="img" aria-label="Loading" className="grid justify-items-center *:col-start-1 *:row-start-1">
      <span className="invisible">{children}</span>
      <span>…</span>
    </span>
  );
}

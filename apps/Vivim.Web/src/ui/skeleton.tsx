import type { ReactNode } from "react";
import { cn } from "./cn.ts";

/** Holds the place of something that is loading. */
export function Skeleton({ className }: { className?: string }): ReactNode {
  return <div className={cn("h-3.5 rounded-lg bg-muted motion-safe:animate-pulse", className)} />;
}

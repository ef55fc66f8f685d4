import type { ReactNode } from "react";
import { useStore } from "../device/store.ts";
import { cn } from "../ui/cn.ts";
import { progress } from "./pending.ts";

/** Where a mined chain has the entry that is under way. With `id`, only if it is that entry. */
export function Depth({ id, className }: { id?: number; className?: string }): ReactNode {
  const current = useStore(progress);
  if (!current?.text || (id !== undefined && id !== current.id)) return null;
  // It changes with each block, which is too often for a screen reader to announce.
  return (
    <span aria-live="off" className={cn("text-sm font-normal text-muted-foreground tabular-nums", className)}>
      {id === undefined ? `${current.summary}: ${current.text}` : current.text}
    </span>
  );
}

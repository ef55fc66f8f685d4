import type { ComponentProps, ReactNode } from "react";
import { cn } from "./cn.ts";

/** The browser's own list of choices. */
export function Select({ className, ...props }: ComponentProps<"select">): ReactNode {
  return (
    <select
      className={cn(
        "h-11 w-full min-w-0 rounded-xl border border-input bg-background px-3 text-base focus-visible:-outline-offset-1",
        className,
      )}
      {...props}
    />
  );
}

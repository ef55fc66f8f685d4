import type { ComponentProps, ReactNode } from "react";
import { cn } from "./cn.ts";

/** A single-line text box. */
export function Input({ className, ...props }: ComponentProps<"input">): ReactNode {
  return (
    <input
      dir="auto"
      autoComplete="off"
      className={cn(
        "h-11 w-full min-w-0 rounded-xl border border-input bg-background px-3.5 text-base",
        "focus-visible:-outline-offset-1 aria-invalid:border-destructive",
        className,
      )}
      {...props}
    />
  );
}

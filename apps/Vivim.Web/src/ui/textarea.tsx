import type { ComponentProps, ReactNode } from "react";
import { cn } from "./cn.ts";

/** A text box that grows with its text. */
export function Textarea({ className, ...props }: ComponentProps<"textarea">): ReactNode {
  return (
    <textarea
      dir="auto"
      className={cn(
        "field-sizing-content min-h-24 w-full min-w-0 resize-none rounded-xl border border-input bg-background",
        "px-3.5 py-2.5 text-base focus-visible:-outline-offset-1 aria-invalid:border-destructive",
        className,
      )}
      {...props}
    />
  );
}

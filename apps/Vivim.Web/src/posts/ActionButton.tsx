import type { ComponentProps, ReactNode } from "react";
import { formatCount } from "../text/format.ts";
import { cn } from "../ui/cn.ts";

type Props = ComponentProps<"button"> & { label: string; count?: number };

/** An icon below a post, with its count. */
export function ActionButton({ label, count, className, children, ...props }: Props): ReactNode {
  return (
    <button
      type="button"
      title={label}
      className={cn(
        "relative flex h-8 w-fit shrink-0 items-center gap-1.5 rounded-full px-2 text-sm text-muted-foreground tabular-nums",
        "enabled:hover:bg-muted max-sm:gap-1 max-sm:px-1.5 [&_svg]:size-4.5",
        className,
      )}
      {...props}
    >
      <span className="sr-only">{label}</span>
      {children}
      {count ? formatCount(count) : null}
    </button>
  );
}

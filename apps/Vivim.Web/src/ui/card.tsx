import type { ComponentProps, ReactNode } from "react";
import { cn } from "./cn.ts";

/** A bordered section. */
export function Card({ className, ...props }: ComponentProps<"section">): ReactNode {
  return <section className={cn("flex min-w-0 flex-col gap-3 rounded-2xl border bg-card p-4", className)} {...props} />;
}

/** The heading of a card. */
export function CardTitle({ className, ...props }: ComponentProps<"h2">): ReactNode {
  return <h2 className={cn("text-base font-bold", className)} {...props} />;
}

/** The explanation below a card's heading. */
export function CardDescription({ className, ...props }: ComponentProps<"p">): ReactNode {
  return <p className={cn("-mt-2 text-sm text-muted-foreground", className)} {...props} />;
}

import type { ReactNode } from "react";

/** A labelled number within a `dl`. */
export function Figure({ label, children }: { label: string; children: ReactNode }): ReactNode {
  return (
    <div className="rounded-xl bg-muted p-3">
      <dt className="text-xs text-muted-foreground">{label}</dt>
      <dd className="font-bold tabular-nums">{children}</dd>
    </div>
  );
}

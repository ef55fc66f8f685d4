import type { ReactNode } from "react";

/** The icon and the name. */
export function Logo({ nameClassName }: { nameClassName?: string }): ReactNode {
  return (
    <span className="inline-flex items-center gap-2.5 text-xl font-extrabold tracking-tight">
      <img src="/icon.svg" alt="" className="size-8" />
      <span className={nameClassName}>VIVIM</span>
    </span>
  );
}

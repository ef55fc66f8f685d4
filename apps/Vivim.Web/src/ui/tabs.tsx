import type { ReactNode } from "react";
import { Link, useLocation } from "wouter";

type Props = { label: string; tabs: { href: string; label: ReactNode }[]; current?: string };

/** Tabs that are links, so that each has an address. `current` is the selected href, by default the page's path. */
export function Tabs({ label, tabs, current }: Props): ReactNode {
  const [path] = useLocation();
  return (
    <nav aria-label={label} className="flex overflow-x-auto border-b">
      {tabs.map((tab) => (
        <Link
          key={tab.href}
          href={tab.href}
          replace
          aria-current={tab.href === (current ?? path) ? "page" : undefined}
          className="group flex flex-1 justify-center px-3 font-semibold whitespace-nowrap text-muted-foreground -outline-offset-2 hover:bg-muted/60"
        >
          <span className="border-b-3 border-transparent pt-3 pb-2.5 group-aria-[current]:border-primary group-aria-[current]:text-foreground">
            {tab.label}
          </span>
        </Link>
      ))}
    </nav>
  );
}

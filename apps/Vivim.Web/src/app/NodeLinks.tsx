import type { ReactNode } from "react";
import { Link } from "wouter";

/** Links to the pages about the node itself. */
export function NodeLinks(): ReactNode {
  return (
    <div className="flex flex-wrap gap-x-4 text-sm text-muted-foreground *:py-1 *:hover:underline">
      <a href="/status">Node status</a>
      <Link href="/operate">Operate</Link>
      <a href="/licenses.txt">Licenses</a>
    </div>
  );
}

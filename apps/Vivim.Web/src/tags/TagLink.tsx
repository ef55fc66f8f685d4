import type { ReactNode } from "react";
import { Link } from "wouter";
import { neutralizeBidi } from "../text/plain.ts";

/** A hashtag that leads to its feed. `sign` is the one that the author has typed. */
export function TagLink({ tag, sign = "#" }: { tag: string; sign?: string }): ReactNode {
  return (
    <Link href={`/tag/${encodeURIComponent(tag)}`} className="link">
      {sign + neutralizeBidi(tag)}
    </Link>
  );
}

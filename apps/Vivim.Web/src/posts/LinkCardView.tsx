import type { LinkCard } from "@vivim/client/internal/protocol/document.ts";
import type { ReactNode } from "react";
import { formatHost } from "../text/hosts.ts";
import { neutralizeBidi } from "../text/plain.ts";

/** A link's card. Its words are the author's claim, so the host that it leads to comes first. It loads nothing. */
export function LinkCardView({ card }: { card: LinkCard }): ReactNode {
  const url = URL.parse(card.url);
  if (!url || !/^https?:$/.test(url.protocol)) return null;
  return (
    <a
      href={url.href}
      target="_blank"
      rel="noreferrer nofollow"
      className="grid min-w-0 grow grid-cols-1 gap-0.5 overflow-hidden rounded-xl border p-3 text-sm hover:bg-muted"
    >
      <span dir="ltr" translate="no" className="text-xs wrap-anywhere text-muted-foreground">
        {formatHost(url)}
      </span>
      <span dir="auto" className="line-clamp-2 font-semibold empty:hidden">
        {neutralizeBidi(card.title)}
      </span>
      <span dir="auto" className="line-clamp-2 text-muted-foreground empty:hidden">
        {neutralizeBidi(card.description)}
      </span>
    </a>
  );
}

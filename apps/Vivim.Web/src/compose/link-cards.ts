// The card of a draft's first link. The node fetches the page, so the browser calls no other site.
import { queryOptions, skipToken, useQuery } from "@tanstack/react-query";
import { fetchCard } from "@vivim/client/internal/posts/link-card.ts";
import type { LinkCard } from "@vivim/client/internal/protocol/document.ts";
import { social } from "../node/clients.ts";
import { queryClient } from "../node/query-client.ts";
import { findLinks } from "../text/links.ts";
import { useDebounced } from "../ui/hooks.ts";

/** The card of a link, which then needs no fetch. Without `card`, the writer wants none for it. */
export type CardChoice = { link: string; card?: LinkCard };

/** What decides a draft's card. */
type Source = { text: string; audience: string; cardChoice?: CardChoice };

/** The node must not fetch each beginning of an address that is being typed. */
const PAUSE_MS = 700;

/** A slow site does not hold up a post for longer. */
const PATIENCE_MS = 3_000;

/** The address that a text's card is of, or empty. */
export function findCardLink(text: string): string {
  return findLinks(text)[0]?.href ?? "";
}

/** The link of a draft whose card is still to be fetched. */
export function findOpenLink(draft: Source): string | undefined {
  const link = findPublicLink(draft);
  return link && !findChoice(draft, link) ? link : undefined;
}

/** The link of a draft and its card, as far as that is known. */
export function useDraftCard(draft: Source, mayFetch: boolean): CardChoice | undefined {
  const link = findPublicLink(draft);
  const choice = findChoice(draft, link);
  const isSettled = useDebounced(link, PAUSE_MS) === link;
  const { data } = useQuery(queryCard(mayFetch && isSettled && !choice ? link : undefined));
  return choice ?? (link && data ? { link, card: data } : undefined);
}

/** The card to sign. It waits briefly for one that is still on its way. */
export async function awaitDraftCard(draft: Source): Promise<LinkCard | undefined> {
  const link = findPublicLink(draft);
  const choice = findChoice(draft, link);
  if (!link || choice) return choice?.card;
  const timeout = new Promise<null>((resolve) => setTimeout(resolve, PATIENCE_MS, null));
  return (await Promise.race([queryClient.fetchQuery(queryCard(link)).catch(() => null), timeout])) ?? undefined;
}

/** The node must not learn the links of an encrypted post. */
function findPublicLink({ text, audience }: Source): string | undefined {
  return audience === "public" ? findCardLink(text) : undefined;
}

function findChoice({ cardChoice }: Source, link: string | undefined): CardChoice | undefined {
  return cardChoice?.link === link ? cardChoice : undefined;
}

function queryCard(link: string | undefined) {
  return queryOptions({
    queryKey: ["link-card", link],
    queryFn: link ? async () => (await fetchCard(social, link)) ?? null : skipToken,
  });
}

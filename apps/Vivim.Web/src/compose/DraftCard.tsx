import { X } from "lucide-react";
import { type ReactNode, useState } from "react";
import { LinkCardView } from "../posts/LinkCardView.tsx";
import { Button } from "../ui/button.tsx";
import { type CardChoice, findOpenLink, useDraftCard } from "./link-cards.ts";
import type { PostDraft } from "./post-draft.ts";

type Props = { draft: PostDraft; mayTurnPrivate: boolean; onChange: (choice: CardChoice) => void };

/**
 * Previews the card of a public draft's first link, with a button that removes it. While the writer can still choose a
 * private audience, the node must not learn the link, so the preview waits until they ask for it.
 */
export function DraftCard({ draft, mayTurnPrivate, onChange }: Props): ReactNode {
  const [asked, setAsked] = useState("");
  const open = findOpenLink(draft);
  const mayFetch = !mayTurnPrivate || asked === open;
  const shown = useDraftCard(draft, mayFetch);
  const link = shown?.card ? shown.link : mayFetch ? undefined : open;
  if (!link) return null;
  return (
    <div className="flex items-start gap-2">
      {shown?.card ? (
        <LinkCardView card={shown.card} />
      ) : (
        <Button variant="secondary" onClick={() => setAsked(link)}>
          Preview the link's card
        </Button>
      )}
      <Button variant="ghost" size="icon" aria-label="Remove the link's card" onClick={() => onChange({ link })}>
        <X />
      </Button>
    </div>
  );
}

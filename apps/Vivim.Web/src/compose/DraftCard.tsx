import { X } from "lucide-react";
import type { ReactNode } from "react";
import { LinkCardView } from "../posts/LinkCardView.tsx";
import { Button } from "../ui/button.tsx";
import { type CardChoice, useDraftCard } from "./link-cards.ts";
import type { PostDraft } from "./post-draft.ts";

type Props = { draft: PostDraft; onChange: (choice: CardChoice) => void };

/** Previews the card of a public draft's first link, with a button that removes it. */
export function DraftCard({ draft, onChange }: Props): ReactNode {
  const shown = useDraftCard(draft);
  if (!shown?.card) return null;
  return (
    <div className="flex items-start gap-2">
      <LinkCardView card={shown.card} />
      <Button
        variant="ghost"
        size="icon"
        aria-label="Remove the link's card"
        onClick={() => onChange({ link: shown.link })}
      >
        <X />
      </Button>
    </div>
  );
}

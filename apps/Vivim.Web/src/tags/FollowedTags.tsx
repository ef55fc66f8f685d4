import type { ReactNode } from "react";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { FollowTagButton } from "./FollowTagButton.tsx";
import { TagLink } from "./TagLink.tsx";

/** Lists the hashtags that the user follows, each with a button that ends that. */
export function FollowedTags(): ReactNode {
  const { data, error } = useHiddenPeople();
  return (
    <Card aria-label="Followed hashtags">
      <CardTitle>Followed hashtags</CardTitle>
      <CardDescription>Their posts appear at Home. Only this node's operator can see the list.</CardDescription>
      <ErrorAlert error={error} />
      {data?.tags.length === 0 && <p className="text-sm">You follow no hashtag. Open one in a post to follow it.</p>}
      <ul className="grid grid-cols-1 gap-2 empty:hidden">
        {data?.tags.map((tag) => (
          <li key={tag} className="flex items-center justify-between gap-3 wrap-anywhere">
            <TagLink tag={tag} />
            <FollowTagButton tag={tag} />
          </li>
        ))}
      </ul>
    </Card>
  );
}

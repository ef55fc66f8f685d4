import type { ReactNode } from "react";
import { PersonList } from "../people/PersonList.tsx";
import { ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { type HideMode, setHidden, useHiddenPeople } from "./preferences.ts";

const TEXTS = {
  mute: {
    title: "Muted accounts",
    description: "You see no posts or notifications from them. Only this node's operator can see the list.",
    empty: "You have muted nobody.",
    undo: "Unmute",
  },
  block: {
    title: "Blocked accounts",
    description:
      "As with a mute, and other people's replies to them and quotes of them are hidden too. They can still read and answer your posts.",
    empty: "You have blocked nobody.",
    undo: "Unblock",
  },
};

/** Lists the user's mutes or blocks, each with a button that lifts it. */
export function HiddenPeople({ mode }: { mode: HideMode }): ReactNode {
  const { data, error } = useHiddenPeople();
  const { title, description, empty, undo } = TEXTS[mode];
  const people = data?.[mode].map((did) => ({ did })) ?? [];
  return (
    <Card aria-label={title}>
      <CardTitle>{title}</CardTitle>
      <CardDescription>{description}</CardDescription>
      <ErrorAlert error={error} />
      {data && people.length === 0 ? (
        <p className="text-sm">{empty}</p>
      ) : (
        <PersonList
          people={people}
          isCompact
          renderAction={(person) => (
            <Button size="sm" variant="secondary" onClick={() => void setHidden(person, mode, false)}>
              {undo}
            </Button>
          )}
        />
      )}
    </Card>
  );
}

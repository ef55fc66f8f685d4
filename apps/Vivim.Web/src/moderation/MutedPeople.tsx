import type { ReactNode } from "react";
import { PersonList } from "../people/PersonList.tsx";
import { ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { setMuted, useHiddenPeople } from "./preferences.ts";

/** Lists the user's mutes, each with a button that lifts it. */
export function MutedPeople(): ReactNode {
  const { data, error } = useHiddenPeople();
  const people = data?.mute.map((did) => ({ did })) ?? [];
  return (
    <Card aria-label="Muted accounts">
      <CardTitle>Muted accounts</CardTitle>
      <CardDescription>
        You see no posts or notifications from them. Only this node's operator can see the list.
      </CardDescription>
      <ErrorAlert error={error} />
      {data && people.length === 0 ? (
        <p className="text-sm">You have muted nobody.</p>
      ) : (
        <PersonList
          people={people}
          isCompact
          renderAction={(person) => (
            <Button size="sm" variant="secondary" onClick={() => void setMuted(person, false)}>
              Unmute
            </Button>
          )}
        />
      )}
    </Card>
  );
}

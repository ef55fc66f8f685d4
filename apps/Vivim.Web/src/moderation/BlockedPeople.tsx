import { type ReactNode, useState } from "react";
import { PersonList } from "../people/PersonList.tsx";
import type { Person } from "../people/queries.ts";
import { useAct } from "../ui/act.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { toastError } from "../ui/toast.tsx";
import BlockDialog from "./BlockDialog.tsx";
import { unblock, useIsBlockedPublicly } from "./blocks.ts";
import { useHiddenPeople } from "./preferences.ts";

/** Lists the user's blocks. The quiet ones stand apart, each with a button that confirms it. */
export function BlockedPeople(): ReactNode {
  const { data, error } = useHiddenPeople();
  const [asked, setAsked] = useState<string>();
  const quiet = data?.quietBlock ?? [];
  const confirmed = data?.block.filter((did) => !quiet.includes(did)) ?? [];
  const renderList = (dids: string[]) => (
    <PersonList
      people={dids.map((did) => ({ did }))}
      isCompact
      renderAction={(person) => <Actions person={person} isQuiet={dids === quiet} onAsk={() => setAsked(person.did)} />}
    />
  );
  return (
    <Card aria-label="Blocked accounts">
      <CardTitle>Blocked accounts</CardTitle>
      <CardDescription>
        You see nothing from them, and no replies to them or quotes of them. At this operator they do not follow you,
        and their replies in your threads are hidden from all readers.
      </CardDescription>
      <ErrorAlert error={error} />
      {data?.block.length === 0 && <p className="text-sm">You have blocked nobody.</p>}
      {confirmed.length > 0 && renderList(confirmed)}
      {quiet.length > 0 && (
        <section aria-label="Earlier, quiet blocks">
          <h3 className="text-sm font-semibold">Earlier, quiet blocks</h3>
          <p className="text-sm text-muted-foreground">
            Nobody can tell that you have blocked them. Until you confirm, others still see them follow and answer you.
          </p>
          {renderList(quiet)}
        </section>
      )}
      {asked && <BlockDialog did={asked} onClose={() => setAsked(undefined)} />}
    </Card>
  );
}

function Actions({ person, isQuiet, onAsk }: { person: Person; isQuiet: boolean; onAsk: () => void }): ReactNode {
  const isPublic = useIsBlockedPublicly(person.did);
  const lift = useAct({ mutationFn: () => unblock(person), onError: toastError });
  return (
    <>
      {isPublic && <Badge variant="secondary">Public</Badge>}
      {(isQuiet || isPublic === false) && (
        <Button size="sm" variant="outline" onClick={onAsk}>
          {isQuiet ? "Confirm" : "Change"}
        </Button>
      )}
      <Button size="sm" variant="secondary" onClick={() => lift.mutate()}>
        Unblock
      </Button>
    </>
  );
}

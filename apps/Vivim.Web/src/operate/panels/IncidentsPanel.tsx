import { type ReactNode, useState } from "react";
import { useSearchParams } from "wouter";
import { Button } from "../../ui/button.tsx";
import { Panel, PanelNote } from "../Panel.tsx";
import { useIncidents } from "../queries.ts";
import { IncidentItem } from "./IncidentItem.tsx";
import { UnwatchedAlert } from "./UnwatchedAlert.tsx";

const PAGE_SIZE = 10;

/** All incidents, or with `?open` in the address only those that last. */
export function IncidentsPanel(): ReactNode {
  const [search, setSearch] = useSearchParams();
  const isOnlyOpen = search.has("open");
  return (
    <>
      <label className="flex w-fit items-center gap-2.5 text-sm font-semibold">
        <input
          type="checkbox"
          className="size-5 shrink-0 accent-primary"
          checked={isOnlyOpen}
          onChange={({ target }) => setSearch(target.checked ? "open" : "", { replace: true })}
        />
        Only open incidents
      </label>
      <Pages key={String(isOnlyOpen)} isOnlyOpen={isOnlyOpen} />
    </>
  );
}

function Pages({ isOnlyOpen }: { isOnlyOpen: boolean }): ReactNode {
  // The `before` of each page after the first, so that a person can step back.
  const [cursors, setCursors] = useState<bigint[]>([]);
  const query = useIncidents({ open: isOnlyOpen, before: cursors.at(-1) ?? 0n, limit: PAGE_SIZE });
  const isNewest = cursors.length === 0;
  return (
    <Panel
      title={isOnlyOpen ? "Open incidents" : "All incidents"}
      description="The lasting problems that the network-health agent has found, newest first."
      isWide
      query={query}
    >
      {({ incidents, next }) => (
        <>
          <UnwatchedAlert />
          {incidents.length === 0 && <PanelNote>{isNewest ? "None." : "None is older."}</PanelNote>}
          <ul className="space-y-3 empty:hidden">
            {incidents.map((incident) => (
              <IncidentItem key={incident.id} incident={incident} />
            ))}
          </ul>
          <div className="flex gap-2 empty:hidden">
            {!isNewest && (
              <Button variant="secondary" size="sm" onClick={() => setCursors(cursors.slice(0, -1))}>
                Show newer
              </Button>
            )}
            {next !== undefined && (
              <Button variant="secondary" size="sm" onClick={() => setCursors([...cursors, next])}>
                Show older
              </Button>
            )}
          </div>
        </>
      )}
    </Panel>
  );
}

import type { ReactNode } from "react";
import { Link } from "wouter";
import { neutralizeBidi } from "../../text/plain.ts";
import { Panel } from "../Panel.tsx";
import { formatTime } from "../format.ts";
import { useIncidents } from "../queries.ts";
import { UnwatchedAlert } from "./UnwatchedAlert.tsx";

const LIMIT = 5;

/** The newest problems that last, with a link to their details. */
export function OpenIncidentsPanel(): ReactNode {
  const query = useIncidents({ open: true, before: 0n, limit: LIMIT });
  return (
    <Panel title="Open incidents" isWide query={query}>
      {({ incidents, next }) => (
        <>
          <UnwatchedAlert />
          {incidents.length === 0 ? (
            <p className="text-sm text-muted-foreground">
              None.{" "}
              <Link href="/operate/incidents" className="link">
                See earlier ones
              </Link>
            </p>
          ) : (
            <>
              <ul className="space-y-2 text-sm wrap-anywhere">
                {incidents.map(({ id, summary, openedMs }) => (
                  <li key={id} className="overflow-hidden rounded-xl bg-warning/10 p-3">
                    <p className="font-semibold">{neutralizeBidi(summary)}</p>
                    <p className="text-xs">since {formatTime(openedMs)}</p>
                  </li>
                ))}
              </ul>
              <Link href="/operate/incidents?open" className="link self-start text-sm">
                {next === undefined ? "See what to do" : "See the others, and what to do"}
              </Link>
            </>
          )}
        </>
      )}
    </Panel>
  );
}

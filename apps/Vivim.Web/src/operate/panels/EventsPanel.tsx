import { SupervisionKind } from "@vivim/client/protos/supervision_pb.js";
import type { ReactNode } from "react";
import { useStore } from "../../device/store.ts";
import { Alert } from "../../ui/alert.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Panel, PanelNote } from "../Panel.tsx";
import { describeCause, getEventId, type NodeEvent } from "../event-log.ts";
import { eventLog } from "../event-stream.ts";
import { formatEnum, formatNumber, formatTime } from "../format.ts";

const ALARMING_KINDS = [SupervisionKind.UNREACHABLE, SupervisionKind.DOWN, SupervisionKind.PEER_BANNED];

/** The live supervision events of all nodes, newest first. */
export function EventsPanel(): ReactNode {
  const log = useStore(eventLog);
  return (
    <Panel
      title="Events"
      description="What has failed, moved, joined or left, on any node."
      query={{ data: log, error: log.error }}
    >
      {({ events, lost }) => (
        <>
          {lost > 0n && (
            <Alert variant="warning">
              Events came faster than this page could read them. It has missed {formatNumber(lost)}.
            </Alert>
          )}
          {events.length === 0 ? (
            <PanelNote>No events yet.</PanelNote>
          ) : (
            <ol aria-label="Events" tabIndex={0} className="max-h-[70dvh] divide-y overflow-y-auto text-sm">
              {events.map((event) => (
                <EventItem key={getEventId(event)} event={event} />
              ))}
            </ol>
          )}
        </>
      )}
    </Panel>
  );
}

function EventItem({ event }: { event: NodeEvent }): ReactNode {
  const isAlarming = event.causeType !== "" || ALARMING_KINDS.includes(event.kind);
  const subject = event.entity ? `${event.region}/${event.entity}` : event.path;
  return (
    <li className="space-y-1 py-2.5">
      <p className="flex items-center justify-between gap-2">
        <span title={event.path} className="truncate font-semibold">
          {subject}
        </span>
        <span className="shrink-0 text-xs text-muted-foreground tabular-nums">
          {event.node} · {formatTime(event.atMs)}
        </span>
      </p>
      <p className="text-muted-foreground">
        <Badge variant={isAlarming ? "destructive" : "secondary"}>{formatEnum(SupervisionKind[event.kind])}</Badge>{" "}
        {event.detail.replace("->", "→")}
      </p>
      {event.causeType && <p className="text-xs text-destructive">{describeCause(event)}</p>}
    </li>
  );
}

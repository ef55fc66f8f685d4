import {
  DecisionState,
  type Incident,
  type IncidentAct,
  type IncidentAnalysis,
} from "@vivim/client/protos/agents_pb.js";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { neutralizeBidi } from "../../text/plain.ts";
import { Badge } from "../../ui/badge.tsx";
import { Copyable } from "../../ui/copyable.tsx";
import { formatCall, formatTime } from "../format.ts";
import { DecisionBadge } from "./DecisionBadge.tsx";

/** An incident, and what was done about it. Its texts may quote strangers, so none becomes a link. */
export function IncidentItem({ incident }: { incident: Incident }): ReactNode {
  const { id, acts, advice, draft, analysis } = incident;
  const isOpen = incident.resolvedMs === 0n;
  return (
    <li aria-label={`Incident ${id}`} className="space-y-3 rounded-xl border p-3 text-sm wrap-anywhere">
      <div className="space-y-1">
        <div className="flex items-start justify-between gap-2">
          <h3 className="min-w-0 font-semibold">{neutralizeBidi(incident.summary)}</h3>
          <Badge variant={isOpen ? "warning" : "success"}>{isOpen ? "open" : "ended"}</Badge>
        </div>
        <p className="text-xs text-muted-foreground">
          Incident {id} · began {formatTime(incident.openedMs)}
          {!isOpen && ` · ended ${formatTime(incident.resolvedMs)}`}
        </p>
      </div>
      <Lines title="Evidence" lines={incident.evidence} />
      <Part title="The agent’s acts">
        {acts.length === 0 && <p>None.</p>}
        <ul className="space-y-2 empty:hidden">
          {acts.map((act) => (
            <Act key={act.decision} act={act} />
          ))}
        </ul>
      </Part>
      {isOpen && <Lines title="What to do" lines={[advice]} />}
      {isOpen && draft && (
        <Copyable
          label="Command that signs the proposal"
          value={neutralizeBidi(draft)}
          className="whitespace-pre-wrap"
        />
      )}
      {analysis && <Analysis analysis={analysis} />}
    </li>
  );
}

function Act({ act }: { act: IncidentAct }): ReactNode {
  const { decision, call, state, note, undoneBy } = act;
  const name = `Decision ${decision}`;
  return (
    <li aria-label={name} className="space-y-1">
      <div className="flex flex-wrap items-center gap-2">
        {/* The agents' page has the open decisions, but only the newest of the closed ones. */}
        {state < DecisionState.DONE ? (
          <Link href="/operate/agents" className="link">
            {name}
          </Link>
        ) : (
          <span>{name}</span>
        )}
        <DecisionBadge state={state} />
        {undoneBy !== 0n && <Badge variant="warning">rolled back by decision {undoneBy}</Badge>}
      </div>
      {call && <code className="block rounded-xl bg-muted p-3 text-xs whitespace-pre-wrap">{formatCall(call)}</code>}
      {note && <p>Note: {neutralizeBidi(note)}</p>}
    </li>
  );
}

function Analysis({ analysis }: { analysis: IncidentAnalysis }): ReactNode {
  return (
    <div role="group" aria-label="A model’s analysis" className="space-y-2 rounded-xl border border-dashed p-3">
      <div className="flex flex-wrap items-center gap-2">
        <h4 className="font-semibold">A model’s analysis</h4>
        <Badge variant="warning">unchecked</Badge>
      </div>
      <p className="text-xs text-muted-foreground">
        A model wrote this, and a stranger’s text in a log can sway it. Check what it says before you follow it.
      </p>
      <Lines title="Its cause" lines={[analysis.cause]} />
      <Lines title="Its evidence" lines={analysis.evidence} />
      <Lines title="Its advice" lines={[analysis.advice]} />
    </div>
  );
}

/** Texts under a title. Nothing if all are empty. */
function Lines({ title, lines }: { title: string; lines: string[] }): ReactNode {
  if (!lines.some(Boolean)) return null;
  return (
    <Part title={title}>
      {lines.filter(Boolean).map((line, index) => (
        <p key={index} className="overflow-hidden">
          {neutralizeBidi(line)}
        </p>
      ))}
    </Part>
  );
}

function Part({ title, children }: { title: string; children: ReactNode }): ReactNode {
  return (
    <div role="group" aria-label={title} className="space-y-1">
      <p className="text-xs font-semibold text-muted-foreground">{title}</p>
      {children}
    </div>
  );
}

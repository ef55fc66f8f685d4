import { type Decision, DecisionState, ToolEffect } from "@vivim/client/protos/agents_pb.js";
import type { ReactNode } from "react";
import { Statement } from "../../moderation/Statement.tsx";
import { neutralizeBidi } from "../../text/plain.ts";
import { formatCall, formatEnum, formatNumber, formatTime } from "../format.ts";
import { DecisionBadge } from "./DecisionBadge.tsx";

type Props = {
  decision: Decision;
  /** The posts and people that the page already shows beside the decision. */
  shown?: readonly string[];
  children?: ReactNode;
};

/** A decision with its whole call, and the posts that it is about. A model may have written any of its texts. */
export function DecisionItem({ decision, shown = [], children }: Props): ReactNode {
  const { id, state, call, note } = decision;
  return (
    <li aria-label={`Decision ${id}`} className="space-y-2 rounded-xl border p-3 text-sm">
      <div className="flex flex-wrap items-center justify-between gap-2">
        <p className="font-semibold">
          Decision {id} of {decision.agent}
        </p>
        <DecisionBadge state={state} />
      </div>
      <p>{neutralizeBidi(decision.task?.summary ?? "")}</p>
      {decision.texts
        .filter((text) => !shown.includes(text.id))
        .map((text, index) => (
          <div key={index}>
            <p className="text-xs text-muted-foreground">{text.relation}</p>
            <Statement text={text.text} />
          </div>
        ))}
      {call && <code className="block rounded-xl bg-muted p-3 text-xs whitespace-pre-wrap">{formatCall(call)}</code>}
      <p>Reason: {neutralizeBidi(decision.reason)}</p>
      {note && <p>Note: {neutralizeBidi(note)}</p>}
      <p className="text-xs text-muted-foreground">
        by {decision.decidedBy} · confidence {formatNumber(decision.confidence)}
        {call && ` · effect ${formatEnum(ToolEffect[decision.effect])}`} · {describeTime(decision)}
      </p>
      {children}
    </li>
  );
}

function describeTime({ state, dueMs, updatedMs }: Decision): string {
  if (state === DecisionState.AWAITING_APPROVAL) return `expires ${formatTime(dueMs)}`;
  if (state === DecisionState.SCHEDULED) return `begins ${formatTime(dueMs)}`;
  return formatTime(updatedMs);
}

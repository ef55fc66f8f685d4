import { type Decision, DecisionState } from "@vivim/client/protos/agents_pb.js";
import { type ReactNode, useState } from "react";
import { ReasonDialog } from "../../moderation/ReasonDialog.tsx";
import { Button } from "../../ui/button.tsx";
import { PanelNote } from "../Panel.tsx";
import { formatCall } from "../format.ts";
import { refreshPolls } from "../queries.ts";
import { DecisionItem } from "./DecisionItem.tsx";

/** The decisions on one page. */
export const PAGE_SIZE = 20;

type Answer = (request: { id: bigint; reason: string }) => Promise<unknown>;

type Props = {
  decisions: Decision[];
  /** The id that this page lies below, or 0 for the newest. */
  before: bigint;
  onPage: (before: bigint) => void;
  /** Has a decision's act undone. Absent if this browser lacks the right. */
  undo?: Answer | undefined;
  /** Tells the agent that a decision without an undo was wrong. Absent if this browser lacks the right. */
  object?: Answer | undefined;
};

/** A page of closed decisions, newest first, with a button to override each that still stands. */
export function ClosedDecisions({ decisions, before, onPage, undo, object }: Props): ReactNode {
  // The list moves as it refreshes, so the dialog holds the decision as it was when the person chose it.
  const [chosen, setChosen] = useState<Decision>();
  const findAnswer = (decision: Decision) => (decision.undo ? undo : object);
  const answer = chosen && findAnswer(chosen);
  const oldest = decisions[PAGE_SIZE - 1];
  return (
    <>
      {decisions.length === 0 && <PanelNote>{before === 0n ? "None yet." : "There are no older ones."}</PanelNote>}
      <ul className="space-y-3 empty:hidden">
        {decisions.map((decision) => (
          <DecisionItem key={decision.id} decision={decision}>
            <div className="flex items-center gap-3 empty:hidden">
              {canOverride(decision, decisions) && findAnswer(decision) && (
                <Button variant="secondary" size="sm" onClick={() => setChosen(decision)}>
                  Override
                </Button>
              )}
              <PostLink id={decision.task?.boundArguments["post"]} />
              {decision.feedback?.good === false && <p className="text-xs text-muted-foreground">Marked as wrong</p>}
            </div>
          </DecisionItem>
        ))}
      </ul>
      <div className="flex gap-2 empty:hidden">
        {before !== 0n && (
          <Button variant="secondary" size="sm" onClick={() => onPage(0n)}>
            Back to the newest
          </Button>
        )}
        {oldest && (
          <Button variant="secondary" size="sm" onClick={() => onPage(oldest.id)}>
            Show older
          </Button>
        )}
      </div>
      {chosen && answer && (
        <ReasonDialog
          title={`Override decision ${chosen.id}?`}
          description={describeOverride(chosen)}
          confirmLabel={chosen.undo ? "Undo" : "Mark as wrong"}
          onConfirm={(reason) => answer({ id: chosen.id, reason }).then(refreshPolls)}
          onClose={() => setChosen(undefined)}
        />
      )}
    </>
  );
}

function canOverride({ state, undo, undoneBy, feedback }: Decision, listed: Decision[]): boolean {
  // An undo that has not succeeded leaves the act in force.
  if (state === DecisionState.OVERRIDDEN) {
    return listed.some((other) => other.id === undoneBy && other.state > DecisionState.DONE);
  }
  const stands = [DecisionState.DONE, DecisionState.FAILED, DecisionState.NO_ACTION].includes(state);
  return stands && (undo !== undefined || feedback?.good !== false);
}

function describeOverride({ undo, call }: Decision): ReactNode {
  if (undo) {
    return (
      <>
        This call undoes it: <code className="whitespace-pre-wrap">{formatCall(undo)}</code>
      </>
    );
  }
  return call
    ? "Its call has no undo. The agent learns that it was wrong, and asks before it makes the same call again."
    : "There is nothing to undo. The agent learns that it should have acted. For a post, give spam or abuse as the reason.";
}

function PostLink({ id }: { id: string | undefined }): ReactNode {
  return (
    id && (
      <a href={`/post/${id}`} target="_blank" className="link">
        Open the post
      </a>
    )
  );
}

import { DecisionState } from "@vivim/client/protos/agents_pb.js";
import type { ReactNode } from "react";
import { Badge } from "../../ui/badge.tsx";
import { formatEnum } from "../format.ts";

const VARIANTS: Partial<Record<DecisionState, "success" | "warning" | "destructive">> = {
  [DecisionState.AWAITING_APPROVAL]: "warning",
  [DecisionState.IN_DOUBT]: "destructive",
  [DecisionState.DONE]: "success",
  [DecisionState.FAILED]: "destructive",
};

/** The state of a decision. */
export function DecisionBadge({ state }: { state: DecisionState }): ReactNode {
  return <Badge variant={VARIANTS[state] ?? "secondary"}>{formatEnum(DecisionState[state])}</Badge>;
}

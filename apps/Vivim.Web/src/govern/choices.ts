import { VoteChoice } from "@vivim/client/protos/transaction_pb.js";

/** What a validator can vote. `field` names the choice's sum in a proposal, and `color` is a class for its text. */
export const CHOICES = [
  { choice: VoteChoice.YES, field: "yes", label: "Yes", color: "text-success" },
  { choice: VoteChoice.NO, field: "no", label: "No", color: "text-warning" },
  { choice: VoteChoice.ABSTAIN, field: "abstain", label: "Abstain", color: "text-muted-foreground" },
  { choice: VoteChoice.VETO, field: "veto", label: "Veto", color: "text-destructive" },
] as const;

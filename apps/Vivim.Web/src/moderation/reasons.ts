import { ReportReason } from "@vivim/client/protos/transaction_pb.js";

/** The reasons that a reporter can choose from. */
export const REASONS = [
  { value: ReportReason.SPAM, label: "Spam" },
  { value: ReportReason.ABUSE, label: "Abuse or harassment" },
  { value: ReportReason.ILLEGAL, label: "Illegal content" },
  { value: ReportReason.MISLEADING, label: "Misleading, or impersonation" },
  { value: ReportReason.OTHER, label: "Something else" },
];

import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ReportReason } from "../gen/vivim/v1/transaction_pb.js";
import { enqueue } from "../outbox/outbox.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Dialog, DialogFooter } from "../ui/dialog.tsx";
import { toast } from "../ui/toast.tsx";

const REASONS = [
  { value: ReportReason.SPAM, label: "Spam" },
  { value: ReportReason.ABUSE, label: "Abuse or harassment" },
  { value: ReportReason.ILLEGAL, label: "Illegal content" },
  { value: ReportReason.MISLEADING, label: "Misleading, or impersonation" },
  { value: ReportReason.OTHER, label: "Something else" },
];

type Props = { title: string; target: Uint8Array; onClose: () => void };

/** Asks labelers to look at a post or a person. `target` is the post's id or the DID's identifier. */
export function ReportDialog({ title, target, onClose }: Props): ReactNode {
  const [reason, setReason] = useState<ReportReason>();
  const report = useMutation({
    mutationFn: () => enqueue(title, { case: "report", value: { target, reason } }),
    onSuccess() {
      toast("Your report is on its way.");
      onClose();
    },
  });
  return (
    <Dialog
      title={title}
      description="Reports are public. Everybody, including this person, can see that you sent one."
      onClose={onClose}
    >
      <fieldset className="grid gap-2">
        <legend className="sr-only">Reason</legend>
        {REASONS.map(({ value, label }) => (
          <label
            key={value}
            className="flex cursor-pointer items-center gap-3 rounded-xl border p-3 has-checked:border-primary has-checked:bg-accent"
          >
            <input
              type="radio"
              name="reason"
              className="size-4 accent-primary"
              checked={reason === value}
              onChange={() => setReason(value)}
            />
            {label}
          </label>
        ))}
      </fieldset>
      <ErrorAlert error={report.error} />
      <DialogFooter>
        <Button variant="secondary" onClick={onClose}>
          Cancel
        </Button>
        <Button disabled={reason === undefined || report.isPending} onClick={() => report.mutate()}>
          Send report
        </Button>
      </DialogFooter>
    </Dialog>
  );
}

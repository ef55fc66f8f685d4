import type { Decision } from "@vivim/client/protos/agents_pb.js";
import { type QueueItem, TargetKind } from "@vivim/client/protos/moderation_pb.js";
import { type ReactNode, useState } from "react";
import { ReasonDialog } from "../../moderation/ReasonDialog.tsx";
import { pluralize } from "../../text/format.ts";
import { Button } from "../../ui/button.tsx";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { moderation } from "../clients.ts";
import { formatCall } from "../format.ts";
import { refreshPolls } from "../queries.ts";
import { AddDialog, LiftDialog } from "./TakedownDialogs.tsx";

/** What a moderator can do about an item. */
export function QueueActions({ item }: { item: QueueItem }): ReactNode {
  // The queue changes as it refreshes, so a dialog holds the item as it was when the moderator chose it.
  const [dialog, setDialog] = useState<ReactNode>();
  return (
    <div className="flex flex-wrap gap-2">
      {[...listDialogs(item, () => setDialog(undefined))].map(([label, opened]) => (
        <Button key={label} variant="secondary" size="sm" onClick={() => setDialog(opened)}>
          {label}
        </Button>
      ))}
      {dialog}
    </div>
  );
}

function listDialogs({ subject, reports, appealed, proposal }: QueueItem, onClose: () => void): Map<string, ReactNode> {
  const dialogs = new Map<string, ReactNode>();
  if (appealed) {
    dialogs.set("Grant appeal", <LiftDialog takedown={appealed} onClose={onClose} />);
    dialogs.set("Reject appeal", <RejectDialog target={appealed.target} onClose={onClose} />);
    return dialogs;
  }
  if (proposal) {
    dialogs.set("Approve", <ProposalDialog proposal={proposal} approve onClose={onClose} />);
    dialogs.set("Deny", <ProposalDialog proposal={proposal} approve={false} onClose={onClose} />);
  } else {
    dialogs.set("Dismiss", <DismissDialog ids={reports.map(({ id }) => id)} onClose={onClose} />);
  }
  if (subject && subject.kind !== TargetKind.PERSON) {
    dialogs.set("Take down", <AddDialog target={subject.target} onClose={onClose} />);
  }
  if (subject?.author) dialogs.set("Take down account", <AddDialog target={subject.author} onClose={onClose} />);
  return dialogs;
}

function DismissDialog({ ids, onClose }: { ids: string[]; onClose: () => void }): ReactNode {
  return (
    <ConfirmDialog
      title={`Dismiss ${pluralize(ids.length, "report")}?`}
      description="Nothing is taken down, and nobody is told."
      confirmLabel="Dismiss"
      confirmVariant="default"
      onConfirm={() => moderation.dismissReports({ ids }).then(refreshPolls)}
      onClose={onClose}
    />
  );
}

function RejectDialog({ target, onClose }: { target: string; onClose: () => void }): ReactNode {
  return (
    <ReasonDialog
      title="Reject this appeal?"
      description="The author sees the reason, and cannot appeal again."
      confirmLabel="Reject appeal"
      onConfirm={(reason) => moderation.rejectAppeal({ target, reason }).then(refreshPolls)}
      onClose={onClose}
    />
  );
}

type ProposalProps = { proposal: Decision; approve: boolean; onClose: () => void };

function ProposalDialog({ proposal: { id, digest, call }, approve, onClose }: ProposalProps): ReactNode {
  const verb = approve ? "Approve" : "Deny";
  return (
    <ConfirmDialog
      title={`${verb} decision ${id}?`}
      description={<code className="whitespace-pre-wrap">{call && formatCall(call)}</code>}
      confirmLabel={verb}
      onConfirm={() => moderation.decideProposal({ id, digest, approve }).then(refreshPolls)}
      onClose={onClose}
    />
  );
}

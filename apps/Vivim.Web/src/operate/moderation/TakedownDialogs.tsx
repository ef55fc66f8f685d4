import { useQuery } from "@tanstack/react-query";
import type { Takedown, TakedownResult } from "@vivim/client/protos/moderation_pb.js";
import { type ReactNode, useState } from "react";
import { ReasonDialog } from "../../moderation/ReasonDialog.tsx";
import { Alert, ErrorAlert } from "../../ui/alert.tsx";
import { toast, toastError } from "../../ui/toast.tsx";
import { moderation } from "../clients.ts";
import { shortenId } from "../format.ts";
import { refreshPolls } from "../queries.ts";

const isPerson = (target: string): boolean => target.startsWith("did:");
const isPost = (target: string): boolean => /^[\da-f]{64}$/i.test(target);

/** Asks for a takedown's reason, and names the others who would lose a file by it. */
export function AddDialog({ target, onClose }: { target: string; onClose: () => void }): ReactNode {
  const [keepSharedFiles, setKeepSharedFiles] = useState(false);
  const preview = useQuery({
    queryKey: ["takedown-preview", target],
    queryFn: () => moderation.addTakedown({ target, dryRun: true }),
    gcTime: 0,
  });
  const others = [...new Set(preview.data?.sharedFiles.flatMap((file) => file.usedBy))];
  return (
    <ReasonDialog
      title={isPerson(target) ? "Take this account down, with all its posts?" : "Take this down?"}
      description="This operator stops serving it at once. The author sees the reason, but not your name, and can appeal."
      confirmLabel="Take down"
      onConfirm={async (reason) =>
        announce("Taken down.", await moderation.addTakedown({ target, reason, keepSharedFiles }))
      }
      onClose={onClose}
    >
      <ErrorAlert error={preview.error} />
      {others.length > 0 && (
        <Alert variant="warning">
          <p>These use one of its files too, and would lose it:</p>
          {others.map((other) => (
            <a
              key={other}
              href={`/${isPerson(other) ? "profile" : "post"}/${other}`}
              target="_blank"
              className="link block"
            >
              {shortenId(other)}
            </a>
          ))}
          {(isPerson(target) || isPost(target)) && (
            <label className="mt-2 flex items-center gap-2">
              <input
                type="checkbox"
                className="size-4 accent-primary"
                checked={keepSharedFiles}
                onChange={(event) => setKeepSharedFiles(event.target.checked)}
              />
              Go on serving these files
            </label>
          )}
        </Alert>
      )}
    </ReasonDialog>
  );
}

/** Ends a takedown. */
export function LiftDialog({ takedown, onClose }: { takedown: Takedown; onClose: () => void }): ReactNode {
  const { target, isPurged } = takedown;
  const effect = isPurged ? "It is erased here, and returns only if another operator has it." : "It is served again.";
  return (
    <ReasonDialog
      title="Lift this takedown?"
      description={`${effect} A reason is optional, and only for the log.`}
      confirmLabel="Lift"
      confirmVariant="default"
      onConfirm={async (note) => announce("Lifted.", await moderation.liftTakedown({ target, note }))}
      onClose={onClose}
    />
  );
}

function announce(done: string, { unconfirmedNodes, stillCoveredBy }: TakedownResult): Promise<void> {
  if (unconfirmedNodes.length > 0) {
    toastError(`${done} But these nodes have not confirmed, so tell the operator: ${unconfirmedNodes.join(", ")}`);
  } else if (stillCoveredBy.length > 0) {
    toast(`${done} Other takedowns still cover some of it: ${stillCoveredBy.map(shortenId).join(", ")}`);
  } else {
    toast(done);
  }
  return refreshPolls();
}

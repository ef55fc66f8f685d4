import type { Checkpoint } from "@vivim/client/internal/protocol/mining.ts";
import { type ReactNode, useState } from "react";
import { forgetCheckpoints } from "../device/checkpoints.ts";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Screen } from "../ui/screen.tsx";

/** Explains that the node of a mined chain has left the verified headers, and offers to follow it. */
export default function OtherBranchScreen({ lost }: { lost: Checkpoint }): ReactNode {
  const [isAsking, setAsking] = useState(false);
  return (
    <Screen
      title="This node now follows another branch"
      description={`Its chain lacks block ${lost.height}, which this browser has verified as final.`}
    >
      <Copyable label="Verified block" value={lost.id} />
      <p>If the node's operator has adopted another branch, follow it too. Otherwise, ask the operator first.</p>
      <Button className="self-start" onClick={() => setAsking(true)}>
        Follow the node's branch
      </Button>
      {isAsking && (
        <ConfirmDialog
          title="Follow the node's branch?"
          description="This browser verifies the chain again from its genesis. Your key and drafts stay, but what you did on the old branch may be undone."
          confirmLabel="Follow"
          onConfirm={forgetCheckpoints}
          onClose={() => setAsking(false)}
        />
      )}
    </Screen>
  );
}

import { type ReactNode, useState } from "react";
import { device } from "../device/device.ts";
import { EraseDialog } from "../identity/EraseDialog.tsx";
import { Button } from "../ui/button.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Screen } from "../ui/screen.tsx";

/** Explains that the node has left the pinned chain, and offers to start over. */
export function OtherChainScreen(): ReactNode {
  const [isAsking, setAsking] = useState(false);
  const warning = device.session
    ? "This deletes your key, chats, drafts and outbox. To return to your old account, you need its recovery code."
    : "This browser forgets the old chain, and trusts the one that the node runs now.";
  return (
    <Screen
      title="This node now runs another chain"
      description="Its posts no longer trace back to the genesis that this browser pinned on its first visit."
    >
      <Copyable label="Pinned genesis hash" value={device.genesis.hash} />
      <p>If you have reset the node's data, reset this browser too. Otherwise, ask the node's operator first.</p>
      <Button className="self-start" onClick={() => setAsking(true)}>
        Reset this browser
      </Button>
      {isAsking && (
        <EraseDialog
          title="Reset this browser?"
          description={warning}
          confirmLabel="Reset"
          onClose={() => setAsking(false)}
        />
      )}
    </Screen>
  );
}

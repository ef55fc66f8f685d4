import { findCircle, forAnswer, isOfFriends } from "@vivim/client/internal/messages/events/conversation.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { replyToPost } from "@vivim/client/internal/messages/operations.ts";
import { type ReactNode, useState } from "react";
import { WarningInput } from "../compose/WarningInput.tsx";
import { requireSession } from "../device/device.ts";
import { getMessageDevice } from "../messages/device.ts";
import { Mention } from "../people/Name.tsx";
import { inheritWarning, splitWarning, writeWarned } from "../posts/content-warning.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { toast } from "../ui/toast.tsx";
import { Parent } from "./conversation/MessageParts.tsx";

/** Asks for a reply in a private post's thread, and says who will see it. */
export function ReplyDialog({ parent, onClose }: { parent: Message; onClose: () => void }): ReactNode {
  const [warning, setWarning] = useState(() => inheritWarning(splitWarning(parent.content.text).warning));
  const [body, setBody] = useState("");

  async function send(): Promise<void> {
    if (!body.trim()) throw new Error("The text is empty.");
    const { isDelayed } = await replyToPost(getMessageDevice(), parent, writeWarned({ warning, body }));
    if (isDelayed) toast("Your reply arrives later: a reader's operator cannot be reached now.", 10_000);
  }

  return (
    <ConfirmDialog
      title="Reply"
      description={describeReaders(forAnswer(parent, requireSession().did))}
      confirmLabel="Send"
      confirmVariant="default"
      onConfirm={send}
      onClose={onClose}
    >
      <Parent id={parent.id} />
      <WarningInput value={warning} onChange={setWarning} />
      <Textarea autoFocus aria-label="Your reply" value={body} onChange={(event) => setBody(event.target.value)} />
    </ConfirmDialog>
  );
}

function describeReaders(conversation: string): ReactNode {
  if (findCircle(conversation)) return "The circle's members see this reply.";
  if (isOfFriends(conversation)) return "All your friends see this reply.";
  return (
    <>
      Only you and <Mention did={conversation} /> see this reply. It also appears in your chat.
    </>
  );
}

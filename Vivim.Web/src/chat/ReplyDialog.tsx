import { type ReactNode, useState } from "react";
import { requireSession } from "../device/device.ts";
import { findCircle, forAnswer, isOfFriends } from "../messages/events/conversation.ts";
import type { Message } from "../messages/events/view.ts";
import { replyToPost } from "../messages/operations.ts";
import { Mention } from "../people/Name.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { toast } from "../ui/toast.tsx";
import { Parent } from "./conversation/MessageParts.tsx";

/** Asks for a reply in a private post's thread, and says who will see it. */
export function ReplyDialog({ parent, onClose }: { parent: Message; onClose: () => void }): ReactNode {
  const [text, setText] = useState("");

  async function send(): Promise<void> {
    const { isDelayed } = await replyToPost(parent, text);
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
      <Textarea autoFocus aria-label="Your reply" value={text} onChange={(event) => setText(event.target.value)} />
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

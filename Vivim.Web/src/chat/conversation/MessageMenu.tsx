import { Copy, Ellipsis, Flag, Pencil, Reply, Trash2 } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { requireSession } from "../../device/device.ts";
import { DeliveryState } from "../../gen/vivim/v1/message_pb.js";
import type { ChatMessageOptions } from "../../gen/vivim/v1/messaging_pb.js";
import type { Message } from "../../messages/events/view.ts";
import { deleteMessage, editMessage, react } from "../../messages/operations.ts";
import { throwLoadError } from "../../node/errors.ts";
import { Button } from "../../ui/button.tsx";
import { copyText } from "../../ui/clipboard.ts";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { DropdownMenu, DropdownMenuItem } from "../../ui/dropdown-menu.tsx";
import { toastError } from "../../ui/toast.tsx";
import { EditDialog } from "../EditDialog.tsx";

const ChoiceDialog = lazy(() => import("../report/ChoiceDialog.tsx").catch(throwLoadError));

const EMOJIS = ["👍", "❤️", "😂", "🎉", "😢"];

/** Without options, the user cannot write to the conversation. */
type Props = { message: Message; options?: ChatMessageOptions; onReply?: (message: Message) => void };

/** What the user may do with a message or a private post. */
export function MessageMenu({ message, options, onReply }: Props): ReactNode {
  const [dialog, setDialog] = useState<"edit" | "delete" | "report">();
  const onClose = () => setDialog(undefined);
  const self = requireSession().did;
  const isOwn = message.sender === self;
  // Nobody has a failed message, so it can only be copied or deleted.
  const isFailed = message.delivery?.state === DeliveryState.FAILED;
  const allowed = isFailed ? undefined : options;
  const ownReaction = message.reactions.find(({ person }) => person === self)?.emoji;
  const trigger = (
    <Button variant="ghost" size="icon" aria-label="Message options" className="size-8 [&_svg]:size-4">
      <Ellipsis />
    </Button>
  );
  return (
    <>
      <DropdownMenu trigger={trigger}>
        {allowed?.allowReactions && (
          <div role="group" aria-label="React" className="flex">
            {EMOJIS.map((emoji) => (
              <DropdownMenuItem
                key={emoji}
                role="menuitemradio"
                aria-checked={emoji === ownReaction}
                className="p-2 text-xl aria-checked:bg-accent"
                onSelect={() => void react(message, emoji === ownReaction ? "" : emoji).catch(toastError)}
              >
                {emoji}
              </DropdownMenuItem>
            ))}
          </div>
        )}
        {allowed?.allowThreads && onReply && (
          <DropdownMenuItem onSelect={() => onReply(message)}>
            <Reply />
            Reply
          </DropdownMenuItem>
        )}
        <DropdownMenuItem onSelect={() => void copyText("Text", message.content.text)}>
          <Copy />
          Copy text
        </DropdownMenuItem>
        {isOwn && allowed?.allowEditing && !message.poll && (
          <DropdownMenuItem onSelect={() => setDialog("edit")}>
            <Pencil />
            Edit
          </DropdownMenuItem>
        )}
        {isOwn && (options || message.isPending) && (
          <DropdownMenuItem onSelect={() => setDialog("delete")}>
            <Trash2 />
            Delete
          </DropdownMenuItem>
        )}
        {!isOwn && !message.call && (
          <DropdownMenuItem onSelect={() => setDialog("report")}>
            <Flag />
            Report
          </DropdownMenuItem>
        )}
      </DropdownMenu>
      {dialog === "report" && (
        <Suspense>
          <ChoiceDialog message={message} onClose={onClose} />
        </Suspense>
      )}
      {dialog === "edit" && (
        <EditDialog
          text={message.content.text}
          description="Its readers keep the earlier text."
          onSave={(text) => editMessage(message, text)}
          onClose={onClose}
        />
      )}
      {dialog === "delete" && (
        <ConfirmDialog
          title={isFailed ? "Delete this message?" : "Delete this for everybody?"}
          description={
            isFailed
              ? "It has not arrived. Copy its text first if you want to keep it."
              : "A reader may have kept a copy."
          }
          confirmLabel="Delete"
          onConfirm={() => deleteMessage(message)}
          onClose={onClose}
        />
      )}
    </>
  );
}

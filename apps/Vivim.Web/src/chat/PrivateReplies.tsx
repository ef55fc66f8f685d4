import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { isDid } from "@vivim/client/internal/protocol/did.ts";
import type { ChatMessageOptions } from "@vivim/client/protos/messaging_pb.js";
import type { ReactNode } from "react";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { Mention, NameLink } from "../people/Name.tsx";
import { EarlierTexts } from "./EarlierTexts.tsx";
import { DeliveryNote } from "./conversation/DeliveryNote.tsx";
import { MessageBody } from "./conversation/MessageBody.tsx";
import { MessageMenu } from "./conversation/MessageMenu.tsx";
import { ReactionCounts } from "./conversation/MessageParts.tsx";
import { useReplies } from "./queries.ts";

type Props = { post: string; options: ChatMessageOptions | undefined; onReply: (message: Message) => void };

/** The replies below a private post. Those that are posts themselves have their own rows in the feed. */
export function PrivateReplies({ post, options, onReply }: Props): ReactNode {
  const { mute = [], block = [] } = useHiddenPeople().data ?? {};
  const replies = useReplies(post).data?.filter(
    ({ isPost, sender }) => !isPost && !mute.includes(sender) && !block.includes(sender),
  );
  if (!replies?.length) return null;
  return (
    <ul aria-label="Replies" className="mt-1 grid grid-cols-1 gap-2">
      {replies.map((reply) => (
        <li key={reply.id} className="grid grid-cols-1 gap-1 border-s-2 ps-3">
          <div className="flex items-center justify-between gap-1.5">
            <NameLink did={reply.sender} />
            <MessageMenu message={reply} options={options} onReply={onReply} />
          </div>
          <MessageBody message={reply} />
          {reply.earlierTexts.length > 0 && <EarlierTexts texts={reply.earlierTexts} />}
          <ReactionCounts reactions={reply.reactions} />
          <p className="flex flex-wrap gap-x-3 text-xs text-muted-foreground">
            {isDid(reply.conversation) && (
              <span>
                Between you and <Mention did={reply.conversation} />
              </span>
            )}
            {reply.delivery && <DeliveryNote delivery={reply.delivery} />}
          </p>
        </li>
      ))}
    </ul>
  );
}

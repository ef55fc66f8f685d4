import { isOfFriends } from "@vivim/client/internal/messages/events/conversation.ts";
import { CircleRole } from "@vivim/client/protos/circle_pb.js";
import { Lock } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { requireSession } from "../device/device.ts";
import { useHiddenPeople } from "../moderation/preferences.ts";
import { AvatarLink } from "../people/Avatar.tsx";
import { NameLink } from "../people/Name.tsx";
import { formatAge, formatDateTime } from "../text/format.ts";
import { Badge } from "../ui/badge.tsx";
import { formatCircle } from "./ChatIdentity.tsx";
import { EarlierTexts } from "./EarlierTexts.tsx";
import { PrivateReplies } from "./PrivateReplies.tsx";
import { ReplyDialog } from "./ReplyDialog.tsx";
import { getChatHref } from "./address.ts";
import { DeliveryNote } from "./conversation/DeliveryNote.tsx";
import { GapNote } from "./conversation/GapNote.tsx";
import { MessageBody } from "./conversation/MessageBody.tsx";
import { MessageMenu } from "./conversation/MessageMenu.tsx";
import { Parent, ReactionCounts } from "./conversation/MessageParts.tsx";
import { useChosenMessage, useConversations, useHasNoReaders, useMessage, useMessageOptions } from "./queries.ts";

/** A post for friends or a circle, which this browser has decrypted. */
export default function PrivatePost({ id }: { id: string }): ReactNode {
  const post = useMessage(id).data;
  const circle = useConversations().data?.find((one) => one.id === post?.conversation);
  const hidden = useHiddenPeople().data;
  const options = useMessageOptions();
  const hasNoReaders = useHasNoReaders(id);
  const [answered, setAnswered] = useChosenMessage();
  if (!post || post.isDeleted || hidden?.mute.includes(post.sender) || hidden?.block.includes(post.sender)) return null;

  const { sender, conversation, earlierTexts, delivery, gap } = post;
  const isOwn = sender === requireSession().did;
  const isForFriends = isOfFriends(conversation);
  const canWrite = isForFriends || (circle?.role ?? CircleRole.UNSPECIFIED) >= CircleRole.MEMBER;
  const allowed = canWrite ? options : undefined;
  const timeMs = post.sequence / 1_000n;
  return (
    <article className="flex gap-3 border-b px-4 py-3">
      <AvatarLink did={sender} />
      <div className="grid min-w-0 grow grid-cols-1 gap-1">
        <div className="flex items-center gap-1.5">
          <NameLink did={sender} />
          <span title={formatDateTime(timeMs)} className="grow text-sm whitespace-nowrap text-muted-foreground">
            · {formatAge(Number(timeMs), Date.now())}
          </span>
          {!gap && <MessageMenu message={post} options={allowed} />}
        </div>
        {post.replyTo && <Parent id={post.replyTo} />}
        {gap ? <GapNote message={post} /> : <MessageBody message={post} />}
        {earlierTexts.length > 0 && <EarlierTexts texts={earlierTexts} />}
        <ReactionCounts reactions={post.reactions} />
        <div className="mt-1 flex flex-wrap items-center gap-x-3 gap-y-1 text-sm">
          <Badge variant="success" className="min-w-0">
            <Lock className="shrink-0" />
            <span className="truncate">{isForFriends ? "Friends" : `Circle ${formatCircle(circle?.roster)}`}</span>
          </Badge>
          {!gap && allowed?.allowThreads && (
            <button type="button" className="link shrink-0" onClick={() => setAnswered(post)}>
              Reply
            </button>
          )}
          {!isForFriends && (
            <Link href={getChatHref(conversation)} className="link shrink-0">
              Open the circle
            </Link>
          )}
          {isForFriends && !isOwn && !gap && (
            <p className="text-xs text-muted-foreground">Only the author sees your replies and reactions.</p>
          )}
          {delivery && hasNoReaders !== undefined && (
            <p className="text-xs text-muted-foreground">
              {hasNoReaders ? (
                "Only you can read this: you had no friends to send it to."
              ) : (
                <DeliveryNote delivery={delivery} />
              )}
            </p>
          )}
        </div>
        <PrivateReplies post={id} options={allowed} onReply={setAnswered} />
        {answered && <ReplyDialog parent={answered} onClose={() => setAnswered(undefined)} />}
      </div>
    </article>
  );
}

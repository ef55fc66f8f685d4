import { MessagePrimitive } from "@assistant-ui/react";
import { KeyRound } from "lucide-react";
import type { ReactNode } from "react";
import { requireSession } from "../../device/device.ts";
import { DeliveryState, MessageType } from "../../gen/vivim/v1/message_pb.js";
import type { ChatMessageOptions } from "../../gen/vivim/v1/messaging_pb.js";
import { isKeyChange } from "../../messages/events/system-messages.ts";
import type { Message } from "../../messages/events/view.ts";
import { AvatarLink } from "../../people/Avatar.tsx";
import { Mention, NameLink } from "../../people/Name.tsx";
import { isDid } from "../../protocol/did.ts";
import { formatDateTime } from "../../text/format.ts";
import { formatName } from "../../text/plain.ts";
import { cn } from "../../ui/cn.ts";
import { EarlierTexts } from "../EarlierTexts.tsx";
import { AiBadge } from "../ChatIdentity.tsx";
import { CallLine } from "./CallLine.tsx";
import { DeliveryNote } from "./DeliveryNote.tsx";
import { GapNote } from "./GapNote.tsx";
import { MessageBody } from "./MessageBody.tsx";
import { MessageMenu } from "./MessageMenu.tsx";
import { Parent, ReactionCounts } from "./MessageParts.tsx";

/** Without options, the user cannot write to the conversation. */
type Props = {
  message: Message;
  translation?: string;
  options?: ChatMessageOptions;
  /** The user has yet to accept the conversation. */
  isRequest?: boolean;
  /** A later line tells of a change of key, which explains why a former key vouches for this message. */
  precedesKeyChange?: boolean;
  onReply: (message: Message) => void;
};

const VERBS: Record<string, string> = {
  create: "created the circle",
  invite: "invited",
  join: "joined",
  leave: "left",
  remove: "removed",
  rename: "renamed the circle to",
  move: "moved the circle",
  "lose-membership": "must be invited again, since the circle's operator has lost data",
};

/** One message of an encrypted conversation. */
export function MessageRow({ message, translation, options, isRequest, precedesKeyChange, onReply }: Props): ReactNode {
  if (isKeyChange(message)) return <KeyLine message={message} />;
  if (message.type === MessageType.SYSTEM && !message.gap) return <SystemLine message={message} />;
  if (message.call) return <CallLine message={message} call={message.call} canJoin={options !== undefined} />;
  const { sender, reactions, earlierTexts, delivery, gap } = message;
  const isFailed = delivery?.state === DeliveryState.FAILED;
  const isOwn = sender === requireSession().did;
  const notes = [
    message.isPost && "Post",
    message.isPending && !isFailed ? "Not sent yet" : formatDateTime(message.sequence / 1_000n),
    message.expiresMs > 0n && `expires ${formatDateTime(message.expiresMs)}`,
    message.isByFormerKey && !precedesKeyChange && "signed or archived by a key that has since been removed",
  ];
  return (
    <MessagePrimitive.Root asChild>
      <article className={cn("flex items-start gap-2", isOwn && "flex-row-reverse")}>
        {!isOwn && <AvatarLink did={sender} className="size-8" />}
        <div className={cn("flex max-w-[80%] min-w-0 flex-col gap-0.5", isOwn ? "items-end" : "items-start")}>
          <div className={cn("flex max-w-full text-sm", isOwn && "sr-only")}>
            {isOwn ? "You" : <NameLink did={sender} />}
          </div>
          {gap ? (
            <GapNote message={message} isRequest={isRequest} />
          ) : (
            <div
              className={cn(
                "max-w-full rounded-2xl px-3.5 py-2",
                isOwn ? "rounded-se-md bg-accent" : "rounded-ss-md bg-muted",
              )}
            >
              {message.replyTo && <Parent id={message.replyTo} />}
              <MessageBody message={message} translation={translation} canVote={options !== undefined} />
            </div>
          )}
          <ReactionCounts reactions={reactions} />
          {earlierTexts.length > 0 && <EarlierTexts texts={earlierTexts} />}
          <p className={cn("text-xs text-muted-foreground", isOwn && "text-end")}>
            {notes.filter(Boolean).join(" · ")}
            {delivery && !message.isDeleted && (
              <>
                {" "}
                · <DeliveryNote delivery={delivery} />
              </>
            )}
          </p>
        </div>
        {!message.isDeleted && !gap && <MessageMenu message={message} options={options} onReply={onReply} />}
      </article>
    </MessagePrimitive.Root>
  );
}

function KeyLine({ message: { sender, sequence } }: { message: Message }): ReactNode {
  return (
    <MessagePrimitive.Root className="text-center text-sm text-muted-foreground">
      <KeyRound aria-hidden className="me-1 inline size-4 align-[-0.2em]" />
      {sender === requireSession().did ? "You" : <Mention did={sender} />} changed to a new key ·{" "}
      <span className="whitespace-nowrap">{formatDateTime(sequence / 1_000n)}</span>
    </MessagePrimitive.Root>
  );
}

/** It stands outside the bubbles, so that no text can pass for a change of the members. */
function SystemLine({ message: { sender, content, metadata } }: { message: Message }): ReactNode {
  const { action, persons, role, name } = metadata ?? {};
  const named = (Array.isArray(persons) ? persons : []).filter(
    (one) => typeof one === "string" && isDid(one),
  ) as string[];
  return (
    <MessagePrimitive.Root className="text-center text-sm text-muted-foreground">
      <Mention did={sender} /> {content.ai && <AiBadge name={content.ai} />}{" "}
      {VERBS[`${action}`] ?? `gave the role ${role} to`}{" "}
      {action === "rename" && (
        <q>
          <bdi className="font-semibold">{formatName(`${name}`)}</bdi>
        </q>
      )}
      {named.map((did) => (
        <span key={did}>
          <Mention did={did} />{" "}
        </span>
      ))}
    </MessagePrimitive.Root>
  );
}

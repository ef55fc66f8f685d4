import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { MessageCircle, MessageCircleOff, MessageSquareQuote } from "lucide-react";
import type { ReactNode } from "react";
import { withAccount } from "../app/SignInPrompt.tsx";
import { openComposer } from "../compose/Composer.tsx";
import { getViewer } from "../device/device.ts";
import { Badge } from "../ui/badge.tsx";
import { toast } from "../ui/toast.tsx";
import { ActionButton } from "./ActionButton.tsx";
import { PostMenu } from "./PostMenu.tsx";
import { ProofBadge } from "./ProofBadge.tsx";
import { Reactions } from "./Reactions.tsx";
import { RepostButton } from "./RepostButton.tsx";
import type { PendingChanges } from "./optimistic.ts";
import { describeLimit } from "./reply-limits.ts";
import { isProven, type Verification } from "./verification.ts";

type Props = { post: FeedPost; changes: PendingChanges; verification: Verification };

/** The row of buttons below a post. */
export function PostActions({ post, changes, verification }: Props): ReactNode {
  const canAct = isProven(verification);
  const isBlocked = !canAct && verification.state !== "checking";
  const isClosed = post.isReplyRefused && getViewer() !== undefined;
  const reply = () => (isClosed ? toast(describeLimit(post.replyLimit)) : openComposer({ kind: "reply", post }));
  return (
    <div className="-mx-2 mt-1.5 flex flex-wrap items-center justify-end">
      <fieldset
        role="none"
        disabled={!canAct}
        data-blocked={isBlocked || undefined}
        className="me-auto grid max-w-96 min-w-min grow basis-0 grid-cols-[repeat(5,1fr)] data-blocked:opacity-40"
      >
        <ActionButton label="Reply" count={post.replies} onClick={withAccount(reply)}>
          {isClosed ? <MessageCircleOff /> : <MessageCircle />}
        </ActionButton>
        <RepostButton post={post} changes={changes} />
        <ActionButton
          label="Quote"
          count={post.quotes}
          onClick={withAccount(() => openComposer({ kind: "quote", post }))}
        >
          <MessageSquareQuote />
        </ActionButton>
        <Reactions post={post} changes={changes} />
      </fieldset>
      {changes.edit ? <Badge variant="secondary">Saving…</Badge> : <ProofBadge verification={verification} />}
      <PostMenu post={post} canAct={canAct} canEdit={!changes.edit && !post.missing} isHidden={changes.isHidden} />
    </div>
  );
}

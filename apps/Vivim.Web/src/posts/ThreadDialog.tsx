import { fromHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { type ReactNode, useState } from "react";
import { enqueue } from "../outbox/outbox.ts";
import { formatPerson } from "../people/known-names.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { ReplyLimitSelect } from "./ReplyLimitSelect.tsx";
import { useThreadRulesNotice } from "./thread-rules.tsx";

type Props = { post: FeedPost; onClose: () => void };

/** Lets a thread's author limit who replies to its first post, or hide another person's reply. */
export default function ThreadDialog({ post, onClose }: Props): ReactNode {
  const notice = useThreadRulesNotice();
  if (notice) {
    return (
      <Dialog title="Control this thread" onClose={onClose}>
        {notice}
      </Dialog>
    );
  }
  return post.replyTo ? <HideDialog post={post} onClose={onClose} /> : <LimitDialog post={post} onClose={onClose} />;
}

function LimitDialog({ post, onClose }: Props): ReactNode {
  // It follows the user's other devices until they choose here.
  const [limit = post.replyLimit, setLimit] = useState<FeedPost["replyLimit"]>();
  const save = () =>
    enqueue("Change who can reply", { case: "limitReplies", value: { post: fromHex(post.id), limit } });
  return (
    <ConfirmDialog
      title="Who can reply"
      description="This holds for the whole thread, at every operator. Earlier replies stay, and anybody can still quote it. Your choice is public."
      confirmLabel="Save"
      confirmVariant="default"
      onConfirm={save}
      onClose={onClose}
    >
      <ReplyLimitSelect value={limit} onChange={setLimit} />
    </ConfirmDialog>
  );
}

function HideDialog({ post, onClose }: Props): ReactNode {
  const author = formatPerson({ did: post.author, name: post.authorName });
  return (
    <ConfirmDialog
      title="Hide this reply?"
      description="Every operator hides it from all readers but you and its author, who sees it marked. Your choice is public: anybody can find it on the chain."
      confirmLabel="Hide"
      onConfirm={() => enqueue(`Hide a reply by ${author}`, { case: "hideReply", value: { reply: fromHex(post.id) } })}
      onClose={onClose}
    />
  );
}

import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { fromHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { Ellipsis, Eye, EyeOff, Link, MessageCircleOff, Pencil, Trash2 } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { openComposer } from "../compose/Composer.tsx";
import { getViewer } from "../device/device.ts";
import { ModerationItems } from "../moderation/ModerationItems.tsx";
import { ReportDialog } from "../moderation/ReportDialog.tsx";
import { enqueue } from "../outbox/outbox.ts";
import { BookmarkItem } from "../sync/BookmarkItem.tsx";
import { excerpt, isolate } from "../text/plain.ts";
import { copyText } from "../ui/clipboard.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { DropdownMenu, DropdownMenuItem } from "../ui/dropdown-menu.tsx";
import { toastError } from "../ui/toast.tsx";
import { ActionButton } from "./ActionButton.tsx";
import { concealPost } from "./content-warning.ts";

const BlockDialog = lazy(() => import("../moderation/BlockDialog.tsx").catch(throwLoadError));
const ThreadDialog = lazy(() => import("./ThreadDialog.tsx").catch(throwLoadError));

type Props = { post: FeedPost; canAct: boolean; canEdit: boolean; isHidden: boolean };

/** Edit and delete for the user's own post; mute, block and report for anybody else's. A thread's author controls it here. */
export function PostMenu({ post, canAct, canEdit, isHidden }: Props): ReactNode {
  const [dialog, setDialog] = useState<"block" | "delete" | "report" | "thread">();
  const close = () => setDialog(undefined);
  const remove = () =>
    enqueue(`Delete “${isolate(excerpt(concealPost(post.text, post.contentWarning)))}”`, {
      case: "deletePost",
      value: { post: fromHex(post.id) },
    });
  const unhide = () =>
    enqueue("Show a hidden reply again", { case: "unhideReply", value: { reply: fromHex(post.id) } }).catch(toastError);
  const controlsThread = canAct && post.threadAuthor === getViewer();
  return (
    <>
      <DropdownMenu
        trigger={
          <ActionButton label="Post options">
            <Ellipsis />
          </ActionButton>
        }
      >
        <DropdownMenuItem onSelect={() => void copyText("Link", `${location.origin}/post/${post.id}`)}>
          <Link />
          Copy link
        </DropdownMenuItem>
        {getViewer() && <BookmarkItem post={post.id} />}
        {controlsThread && !post.replyTo && (
          <DropdownMenuItem onSelect={() => setDialog("thread")}>
            <MessageCircleOff />
            Who can reply
          </DropdownMenuItem>
        )}
        {controlsThread && post.author !== getViewer() && (
          <DropdownMenuItem onSelect={() => (isHidden ? void unhide() : setDialog("thread"))}>
            {isHidden ? <Eye /> : <EyeOff />}
            {isHidden ? "Show reply again" : "Hide reply for everybody"}
          </DropdownMenuItem>
        )}
        {canAct && post.author === getViewer() && (
          <>
            <DropdownMenuItem disabled={!canEdit} onSelect={() => openComposer({ kind: "edit", post })}>
              <Pencil />
              Edit post
            </DropdownMenuItem>
            <DropdownMenuItem className="text-destructive" onSelect={() => setDialog("delete")}>
              <Trash2 />
              Delete post
            </DropdownMenuItem>
          </>
        )}
        {canAct && (
          <ModerationItems
            person={{ did: post.author, name: post.authorName }}
            reportLabel="Report post"
            onBlock={() => setDialog("block")}
            onReport={() => setDialog("report")}
          />
        )}
      </DropdownMenu>
      {dialog === "delete" && (
        <ConfirmDialog
          title="Delete this post?"
          description="This cannot be undone. The chain still records that you posted, and other people may keep copies."
          confirmLabel="Delete"
          onConfirm={remove}
          onClose={close}
        />
      )}
      <Suspense>{dialog === "thread" && <ThreadDialog post={post} onClose={close} />}</Suspense>
      <Suspense>{dialog === "block" && <BlockDialog did={post.author} onClose={close} />}</Suspense>
      {dialog === "report" && <ReportDialog title="Report post" target={post.id} onClose={close} />}
    </>
  );
}

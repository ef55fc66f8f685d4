import { MAX_ATTACHMENTS } from "@vivim/client/internal/protocol/document.ts";
import { REPOST_RULES_VERSION } from "@vivim/client/internal/transactions/sign.ts";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import { ReplyLimit } from "@vivim/client/protos/transaction_pb.js";
import { EyeOff, ImagePlus } from "lucide-react";
import { type ClipboardEvent, type DragEvent, type KeyboardEvent, type ReactNode, useState } from "react";
import { useRules } from "../app/RulesNotice.tsx";
import { AudienceSelect } from "../chat/AudienceSelect.tsx";
import { requireSession } from "../device/device.ts";
import { prepareAttachment } from "../media/prepare.ts";
import { describeError } from "../node/errors.ts";
import { usePendingEntries } from "../outbox/pending.ts";
import { Avatar } from "../people/Avatar.tsx";
import { PictureInput } from "../pictures/PictureInput.tsx";
import { listTransferredFiles } from "../pictures/transfer.ts";
import { QuotedPost } from "../posts/QuotedPost.tsx";
import { ReplyLimitSelect } from "../posts/ReplyLimitSelect.tsx";
import { applyPending } from "../posts/optimistic.ts";
import { usePost } from "../posts/queries.ts";
import { useThreadRulesNotice } from "../posts/thread-rules.tsx";
import { useAct } from "../ui/act.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { cn } from "../ui/cn.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { DraftCard } from "./DraftCard.tsx";
import { DraftPictures } from "./DraftPictures.tsx";
import { LengthCounter } from "./LengthCounter.tsx";
import { MentionTextarea } from "./MentionTextarea.tsx";
import { NewerVersions } from "./NewerVersions.tsx";
import { OtherVersions } from "./OtherVersions.tsx";
import { WarningInput } from "./WarningInput.tsx";
import { type DraftState, storePicture } from "./drafts.ts";
import {
  type ComposeTarget,
  getDraftKey,
  getFinalText,
  isEmptyPost,
  isRepostDraft,
  NO_AUDIENCE,
  type PostDraft,
  submitDraft,
  validateDraft,
} from "./post-draft.ts";
import { useSharedDraft } from "./useSharedDraft.ts";

const TEXTS = {
  new: { title: "New post", placeholder: "Share something", submit: "Post" },
  reply: { title: "Reply", placeholder: "Write your reply", submit: "Reply" },
  quote: { title: "Quote post", placeholder: "Add a comment", submit: "Post" },
  edit: { title: "Edit post", placeholder: "Write the new text", submit: "Save" },
};

const PILL = "h-9 w-fit max-w-full rounded-full text-sm";

type Props = { target: ComposeTarget; onClose: () => void };

/** Writes a post, a reply, a quote or an edit. */
export default function ComposeDialog({ target, onClose }: Props): ReactNode {
  const key = getDraftKey(target);
  if (target.kind === "edit") return <EditDialog key={key} opened={target.post} onClose={onClose} />;
  if (target.kind === "quote") return <QuoteDialog key={key} opened={target.post} onClose={onClose} />;
  return <DraftDialog key={key} target={target} onClose={onClose} />;
}

/** Follows the post while another device edits it. */
function EditDialog({ opened, onClose }: { opened: FeedPost; onClose: () => void }): ReactNode {
  const { data: latest } = usePost(opened.id);
  const [post, setPost] = useState(opened);
  if (latest && latest.edits > post.edits && !latest.missing && !latest.isDeleted) setPost(latest);
  return <DraftDialog target={{ kind: "edit", post }} onClose={onClose} />;
}

/** Follows the post, since only the post tells of the user's repost once that has left the outbox. */
function QuoteDialog({ opened, onClose }: { opened: FeedPost; onClose: () => void }): ReactNode {
  const { data: latest } = usePost(opened.id);
  return <DraftDialog target={{ kind: "quote", post: latest ?? opened }} onClose={onClose} />;
}

function DraftDialog({ target, onClose }: Props): ReactNode {
  const draftKey = getDraftKey(target);
  const { draft, update, discard, hold, conflicts, ...versions } = useSharedDraft(target);
  const [isDiscarding, setDiscarding] = useState(false);
  const [isWarningOpen, setWarningOpen] = useState(false);
  const attach = useAct({
    mutationFn: (files: File[]) => addPictures(files, draftKey, update),
    scope: { id: draftKey },
  });
  const submit = useAct({
    mutationFn: (current: PostDraft) => submitDraft(target, current),
    onMutate: hold,
    onSuccess: finish,
  });

  const texts = TEXTS[target.kind];
  const text = getFinalText(draft);
  const problem = validateDraft(draft);
  const isEmpty = isEmptyPost(target, draft);
  const hasInput = draft.text !== "" || draft.pictures.length > 0;
  const showsWarning = isWarningOpen || draft.warning !== "";
  const warningAction = showsWarning ? "Remove the content warning" : "Add a content warning";
  const isCleaned = draft.pictures.some(({ storageKey }) => storageKey);
  const hasAudience = draft.audience !== NO_AUDIENCE;
  const beginsPublicThread = (target.kind === "new" || target.kind === "quote") && draft.audience === "public";
  const entries = usePendingEntries();
  const isRepost = isRepostDraft(target, draft);
  const isRepeat = isRepost && target.kind === "quote" && applyPending(target.post, entries).isReposted;
  const isLimited = beginsPublicThread && !isRepost && Boolean(draft.replyLimit);
  const rulesNotice = useThreadRulesNotice();
  const isValid =
    !isEmpty && !isRepeat && hasAudience && !problem && conflicts.length === 0 && !(isLimited && rulesNotice);
  const canSubmit = isValid && !attach.isPending && !submit.isPending && !isDiscarding;

  function finish(): void {
    discard();
    onClose();
  }

  function changeWarning(warning: string): void {
    // The field must not vanish with its last letter.
    setWarningOpen(true);
    update({ warning });
  }

  function toggleWarning(): void {
    setWarningOpen(!showsWarning);
    if (draft.warning) update({ warning: "" });
  }

  function handleKeyDown(event: KeyboardEvent): void {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    if (canSubmit && !event.repeat) submit.mutate(draft);
  }

  function handleFiles(event: ClipboardEvent | DragEvent, transfer: DataTransfer): void {
    const files = listTransferredFiles(transfer);
    if (files.length === 0) return;
    event.preventDefault();
    attach.mutate(files);
  }

  return (
    <Dialog
      title={texts.title}
      className="max-w-xl gap-3 pb-3"
      onClose={onClose}
      onKeyDown={handleKeyDown}
      onEscapeKeyDown={leaveEscapeToPicker}
      onPaste={(event) => handleFiles(event, event.clipboardData)}
      onDrop={(event) => handleFiles(event, event.dataTransfer)}
      onDragOver={(event) => event.preventDefault()}
    >
      {target.kind === "reply" && <ReferencedPost id={target.post.id} />}
      {showsWarning && <WarningInput autoFocus={isWarningOpen} value={draft.warning} onChange={changeWarning} />}
      <div className="flex gap-3">
        <Avatar did={requireSession().did} />
        <MentionTextarea value={draft} placeholder={texts.placeholder} onChange={update} />
      </div>
      <div className="flex flex-wrap gap-2 empty:hidden">
        {target.kind === "new" && (
          <AudienceSelect
            aria-label="Audience"
            className={PILL}
            value={draft.audience}
            prompt={hasAudience ? undefined : "Choose an audience"}
            onChange={(audience) => update({ audience })}
          />
        )}
        {beginsPublicThread && (
          <ReplyLimitSelect
            className={PILL}
            value={draft.replyLimit ?? ReplyLimit.NONE}
            onChange={(replyLimit) => update({ replyLimit })}
          />
        )}
      </div>
      {isLimited && rulesNotice}
      <OtherVersions {...versions} />
      <NewerVersions conflicts={conflicts} />
      <DraftPictures pictures={draft.pictures} onChange={(pictures) => update({ pictures })} />
      <DraftCard
        draft={draft}
        mayTurnPrivate={target.kind === "new"}
        onChange={(cardChoice) => update({ cardChoice })}
      />
      <div role="status" className="text-xs text-muted-foreground">
        {isEmpty && (hasInput || target.kind === "edit") && <p>A post needs a visible text, a picture or a video.</p>}
        {isRepost && (
          <p>
            {isRepeat ? "You have reposted this. A quote needs a comment." : "Without a comment, this is a repost."}
          </p>
        )}
        {!hasAudience && <p>This draft comes from another device. Choose who can read it.</p>}
        {hasAudience && draft.audience !== "public" && (
          <p>This post is encrypted. Only its present audience can read it.</p>
        )}
        {isLimited && <p>Everybody can read this post, and see who may reply.</p>}
        {attach.isPending && <p>Preparing files…</p>}
        {isCleaned && <p>Location and camera data have been removed.</p>}
        {target.kind === "edit" && <EditNote />}
      </div>
      {target.kind === "quote" && <ReferencedPost id={target.post.id} />}
      <ErrorAlert error={problem ?? submit.error ?? attach.error} />
      <div className="-mx-5 flex flex-wrap items-center justify-end gap-x-2 gap-y-1 border-t ps-3 pe-4 pt-3">
        <div className="flex grow items-center gap-1">
          <PictureInput
            multiple
            variant="ghost"
            size="icon"
            className="text-primary"
            accept="image/*,video/mp4,video/quicktime,video/webm"
            aria-label="Add pictures"
            title="Add pictures or videos"
            onPick={attach.mutate}
          >
            <ImagePlus />
          </PictureInput>
          <Button
            variant="ghost"
            size="icon"
            className={cn("text-primary", showsWarning && "bg-accent")}
            aria-label={warningAction}
            title={warningAction}
            onClick={toggleWarning}
          >
            <EyeOff />
          </Button>
          {hasInput && (
            <Button variant="ghost" size="sm" className="px-2.5" onClick={() => setDiscarding(true)}>
              Discard
            </Button>
          )}
        </div>
        <LengthCounter text={text} />
        <Button disabled={!canSubmit} onClick={() => submit.mutate(draft)}>
          {texts.submit}
        </Button>
      </div>
      {isDiscarding && (
        <ConfirmDialog
          title="Discard this draft?"
          description="Its text and files are deleted, also on your other devices. To keep it for later, just close the composer."
          confirmLabel="Discard"
          onConfirm={async () => finish()}
          onClose={() => setDiscarding(false)}
        />
      )}
    </Dialog>
  );
}

function EditNote(): ReactNode {
  const { data: status } = useRules(REPOST_RULES_VERSION);
  return (
    <p>
      The earlier version is withdrawn, but readers may have copies.
      {status &&
        status.rulesVersion < REPOST_RULES_VERSION &&
        " On this chain, an edit cannot change whom the post mentions."}
    </p>
  );
}

function ReferencedPost({ id }: { id: string }): ReactNode {
  return (
    <div inert className="*:max-h-40 *:overflow-hidden">
      <QuotedPost id={id} />
    </div>
  );
}

function leaveEscapeToPicker(event: Event): void {
  if ((event.target as Element).hasAttribute("aria-activedescendant")) event.preventDefault();
}

/** Adds every file that it can, and then throws if any was refused. */
async function addPictures(files: File[], draftKey: string, update: DraftState<PostDraft>["update"]): Promise<void> {
  const problems = new Set<string>();
  const tooMany = `A post can have at most ${MAX_ATTACHMENTS} pictures and videos.`;
  for (const file of files) {
    try {
      const picture = await storePicture(draftKey, await prepareAttachment(file));
      update(({ pictures }) => {
        if (pictures.length >= MAX_ATTACHMENTS) throw new Error(tooMany);
        if (pictures.some(({ cid }) => cid === picture.cid)) throw new Error("That file is already attached.");
        return { pictures: [...pictures, picture] };
      });
    } catch (error) {
      problems.add(describeError(error));
      if (problems.has(tooMany)) break;
    }
  }
  if (problems.size > 0) throw new Error([...problems].join(" "));
}

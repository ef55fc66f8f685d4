import { Ellipsis, Heart, MessageCircle, Quote } from "lucide-react";
import { use, useState } from "react";
import { me } from "../../device/device.ts";
import type { FeedPost } from "../../gen/vivim/v1/social_pb.js";
import { prove } from "../../node/facts.ts";
import { enqueue } from "../../outbox/outbox.ts";
import { fromHex } from "../../protocol/encoding.ts";
import { stateKey } from "../../protocol/records.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { useAction, useLoaded } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";
import { linkTo } from "../frame/routes.ts";
import { ComposeContext } from "./Compose.tsx";
import { excerpt } from "./plain.ts";

const LIKE = "❤️";

type Props = { post: FeedPost; isProven: boolean };

/** Nothing is signed for an unproven post: the node could show one post under the id of another. */
export function Actions({ post, isProven }: Props) {
  const compose = use(ComposeContext);
  if (post.isDeleted) return <span />;
  return (
    <div className="flex flex-wrap items-center">
      <fieldset disabled={!isProven} role="none" className="contents">
        <Button variant="ghost" aria-keyshortcuts="r" aria-label={t.post.reply(post.replies)} onClick={() => compose({ replyTo: post.id })}>
          <MessageCircle />{post.replies || ""}
        </Button>
        <Button variant="ghost" aria-label={t.post.quote(post.quotes)} onClick={() => compose({ quote: post.id })}>
          <Quote />{post.quotes || ""}
        </Button>
        <Like post={post} />
      </fieldset>
      <More post={post} isProven={isProven} />
    </div>
  );
}

/** It counts reactions of every emoji, and shows the person's wish at once. The outbox tells if the wish fails. */
function Like({ post }: { post: FeedPost }) {
  const hadReacted = useLoaded(async () => (await prove(stateKey.reaction(post.id, me().did))).value !== null, [post]).value ?? false;
  const [wish, setWish] = useState<boolean>();
  const { error, handle } = useAction();
  const reacts = wish ?? hadReacted;
  const count = Math.max(0, post.reactions.reduce((sum, one) => sum + one.count, Number(reacts) - Number(hadReacted)));

  async function toggle(): Promise<void> {
    const [id, what] = [fromHex(post.id), excerpt(post.text, 60)];
    if (reacts) await enqueue(t.outbox.unreact(what), { case: "unreact", value: { post: id } });
    else await enqueue(t.outbox.react(what), { case: "react", value: { post: id, emoji: LIKE } });
    setWish(!reacts);
  }

  return (
    <>
      <Button variant="ghost" aria-pressed={reacts} aria-label={t.post.like(count)} onClick={handle(toggle)}>
        <Heart fill={reacts ? "currentColor" : "none"} />{count || ""}
      </Button>
      <Problem error={error} />
    </>
  );
}

function More({ post, isProven }: Props) {
  const [isOpen, setOpen] = useState(false);
  const [isDeleting, setDeleting] = useState(false);
  const { error, handle } = useAction();

  async function remove(): Promise<void> {
    await enqueue(t.outbox.delete(excerpt(post.text, 60)), { case: "deletePost", value: { post: fromHex(post.id) } });
    setDeleting(true);
  }

  return (
    <>
      <Button variant="ghost" aria-label={t.post.more} onClick={() => setOpen(true)}><Ellipsis /></Button>
      <Dialog title={t.post.more} isOpen={isOpen} onClose={() => setOpen(false)}>
        <Button asChild variant="outline"><a href={linkTo("why", post.id)}>{t.post.why}</a></Button>
        {isProven && post.author === me().did && (
          <>
            <p role="status" className="text-sm">{isDeleting ? t.post.deleting : t.post.deleteAdvice}</p>
            {!isDeleting && <Button variant="destructive" onClick={handle(remove)}>{t.post.delete}</Button>}
          </>
        )}
        <Problem error={error} />
      </Dialog>
    </>
  );
}

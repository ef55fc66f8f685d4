import { useEffect, useId, useRef, useState } from "react";
import type { FeedPost } from "../../gen/vivim/v1/social_pb.js";
import { judge } from "../../node/posts.ts";
import { MAX_TEXT_BYTES } from "../../protocol/document.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { useLoaded } from "../frame/hooks.ts";
import { linkTo } from "../frame/routes.ts";
import { Actions } from "./Actions.tsx";
import { Attachments } from "./Attachments.tsx";
import { Excerpt } from "./Excerpt.tsx";
import { Name } from "./Name.tsx";
import { Seal } from "./Seal.tsx";
import { Words } from "./Words.tsx";

export function Post({ post, takesFocus }: { post: FeedPost; takesFocus: boolean }) {
  const { value: judged, error } = useLoaded(async () => ({ post, verdict: await judge(post) }), [post]);
  // A verdict on what the node sent before says nothing about what it has sent now.
  const verdict = judged?.post === post ? judged.verdict : undefined;
  const [isUncovered, setUncovered] = useState(false);
  const [article, header] = [useRef<HTMLElement>(null), useId()];
  useEffect(() => void (takesFocus && article.current!.focus()), [takesFocus]);

  const note = "text-muted-foreground italic";
  const content = verdict?.state === "wrong" ? <p className="text-destructive">{t.post.wrong(verdict.why)}</p>
    : verdict?.state === "changed" ? <p className={note}>{t.post.changed}</p>
    : post.isDeleted ? <p className={note}>{t.post.deleted}</p>
    : post.missing ? <p className={note}>{t.post.missing}</p>
    : post.warnings.length > 0 && !isUncovered
      ? <Button variant="outline" onClick={() => setUncovered(true)}>{t.post.uncover(post.warnings.join(", "))}</Button>
    : <Content post={post} />;

  return (
    <article ref={article} tabIndex={-1} aria-labelledby={header} className="grid grid-cols-1 gap-2 border-b pt-3 pb-1">
      <header id={header} className="flex items-baseline justify-between gap-2">
        <a href={linkTo("person", post.author)} className="flex min-h-6 min-w-0 items-baseline hover:underline">
          <Name did={post.author} />
        </a>
        <a href={linkTo("post", post.id)} aria-keyshortcuts="o" className="min-h-6 shrink-0 text-sm text-muted-foreground hover:underline">
          {t.time(post.timeMs)}{post.edits > 0 && t.post.edited}
        </a>
      </header>
      {post.replyTo && <p className="text-sm"><a href={linkTo("post", post.replyTo)}>{t.post.isReply}</a></p>}
      {content}
      <footer className="-mx-2 flex flex-wrap items-center justify-between">
        <Actions post={post} isProven={verdict !== undefined && verdict.state !== "wrong" && verdict.state !== "changed"} />
        <Seal post={post} verdict={verdict} error={error} />
      </footer>
    </article>
  );
}

/**
 * No true text is longer than its limit. A quote shows one level, so a chain of quotes costs no more than one.
 * Its key drops the excerpt of a forged quote when the true post arrives.
 */
const Content = ({ post }: { post: FeedPost }) => (
  <>
    <Words text={post.text.slice(0, MAX_TEXT_BYTES)} language={post.language} />
    <Attachments attachments={post.attachments} />
    {post.quote && <Excerpt key={post.quote} id={post.quote} />}
  </>
);

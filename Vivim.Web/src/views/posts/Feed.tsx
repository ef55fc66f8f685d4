import { type ReactNode, useEffect, useRef, useState } from "react";
import { listen } from "../../device/tabs.ts";
import { FeedKind, type FeedPost } from "../../gen/vivim/v1/social_pb.js";
import { social } from "../../node/clients.ts";
import { orCopy } from "../../node/copies.ts";
import { ownHeight } from "../../node/facts.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { useAction, useLoaded } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";
import { Post } from "./Post.tsx";

const PAGE_SIZE = 20;
const LOOK_INTERVAL_MS = 5_000;

/** `token` has fetched the last page, and `next` would fetch the one after it. */
type Pages = { posts: FeedPost[]; token: string; next: string };

type Props = { kind: FeedKind; subject?: string; empty?: ReactNode };

const unseen = (shown: FeedPost[], page: FeedPost[]) => page.filter(({ id }) => !shown.some((post) => post.id === id));

/** The feed moves only when the person moves it. Newer posts wait behind a button, and older ones too, so the keyboard can leave. */
export function Feed({ kind, subject = "", empty = t.feed.empty }: Props) {
  const read = (pageToken: string) =>
    orCopy(`feed ${kind} ${subject} ${pageToken}`, async (): Promise<Pages> => {
      const request = { feed: kind, subject, pageToken, pageSize: PAGE_SIZE, minHeight: ownHeight };
      const { posts, nextPageToken } = await social.listPosts(request);
      return { posts: posts.slice(0, PAGE_SIZE), token: pageToken, next: nextPageToken };
    });
  const first = useLoaded(() => read(""), []);
  const [moved, setMoved] = useState<Pages & { focus?: string }>();
  const [newer, setNewer] = useState<Pages>();
  const { error, handle } = useAction();
  const shown = moved ?? first.value;

  const append = (page: Pages) => setMoved((before) => {
    const { posts } = before ?? first.value!;
    return { ...page, posts: [...posts, ...unseen(posts, page.posts)] };
  });

  // A thread grows at its end, and so does an empty feed. That moves nothing.
  const growsAtEnd = kind === FeedKind.THREAD || shown?.posts.length === 0;
  useLooks(shown !== undefined && !newer && kind !== FeedKind.SEARCH && !(growsAtEnd && shown.next), async () => {
    const page = await read(growsAtEnd ? shown!.token : "");
    if (unseen(shown!.posts, page.posts).length > 0 || (growsAtEnd && page.next)) (growsAtEnd ? append : setNewer)(page);
  });

  async function showNewer(): Promise<void> {
    const page = await read("");
    setMoved({ ...page, focus: page.posts[0]?.id });
    setNewer(undefined);
  }

  async function showOlder(): Promise<void> {
    const page = await read(shown!.next);
    append(page);
    setMoved((appended) => ({ ...appended!, focus: page.posts[0]?.id }));
  }

  if (!shown) return first.error ? <Problem error={first.error} /> : <p>{t.loading}</p>;
  const focus = moved ? moved.focus : subject;
  return (
    <div>
      <div role="status" className="sticky top-4 z-10 flex h-0 justify-end">
        {newer && <Button onClick={handle(showNewer)} className="-mt-2 shadow-lg">{t.feed.showNewer}</Button>}
      </div>
      {shown.posts.length === 0 && <p>{empty}</p>}
      {shown.posts.map((post) => <Post key={`${post.id} ${post.edits} ${post.isDeleted}`} post={post} takesFocus={post.id === focus} />)}
      <div className="grid gap-2 pt-4">
        <Problem error={error} />
        {shown.next && <Button variant="outline" onClick={handle(showOlder)}>{t.feed.showMore}</Button>}
      </div>
    </div>
  );
}

/** Looks at once after an own transaction. After other blocks it looks only now and then, and only while the tab is visible. */
function useLooks(isWanted: boolean, look: () => Promise<void>): void {
  const latest = useRef(look);
  latest.current = look;
  useEffect(() => {
    if (!isWanted) return;
    let isDue = true;
    function run(): void {
      isDue = false;
      latest.current().catch(() => (isDue = true));
    }
    const timer = setInterval(() => isDue && !document.hidden && run(), LOOK_INTERVAL_MS);
    const endings = [listen("block", () => (isDue = true)), listen("sent", run), () => clearInterval(timer)];
    return () => endings.forEach((end) => end());
  }, [isWanted]);
}

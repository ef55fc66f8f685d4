import { useQuery } from "@tanstack/react-query";
import { Bookmark as BookmarkIcon } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Page } from "../app/Page.tsx";
import { queryClient } from "../node/query-client.ts";
import { Post } from "../posts/Post.tsx";
import { describeAbsence } from "../posts/PostParts.tsx";
import { usePost } from "../posts/queries.ts";
import { Button } from "../ui/button.tsx";
import { EmptyState, QueryFallback } from "../ui/list.tsx";
import { requestSync } from "./background.ts";
import { type Bookmark, listBookmarks } from "./bookmarks.ts";
import { changeBookmark } from "./change-bookmark.ts";
import { readStatus } from "./replica.ts";

const KEY = ["replica", "bookmarks"];
const PAGE_SIZE = 20;

/** The user's bookmarks from all devices, the latest first. */
export default function BookmarksPage(): ReactNode {
  const query = useQuery({ queryKey: KEY, queryFn: listBookmarks });
  const [limit, setLimit] = useState(PAGE_SIZE);
  const sync = useQuery({ queryKey: ["bookmarks-sync"], queryFn: synchronize, gcTime: 0, retry: false });
  // Other devices may have bookmarks that this browser has yet to learn of.
  const bookmarks = query.data?.length || sync.isSuccess ? query.data : undefined;
  return (
    <Page title="Bookmarks">
      {!bookmarks && <QueryFallback query={query.data ? sync : query} />}
      {bookmarks?.length === 0 && (
        <EmptyState icon={BookmarkIcon} title="No bookmarks yet">
          Choose “Bookmark” in a post's menu. Only your devices know which posts you keep.
        </EmptyState>
      )}
      {bookmarks?.slice(0, limit).map((bookmark) => (
        <Row key={bookmark.post} {...bookmark} />
      ))}
      {bookmarks && bookmarks.length > limit && (
        <div className="grid justify-items-center p-6">
          <Button variant="secondary" onClick={() => setLimit(limit + PAGE_SIZE)}>
            Load more
          </Button>
        </div>
      )}
    </Page>
  );
}

/** Fails if this browser has never been in sync, since its empty list then says nothing. */
async function synchronize(): Promise<null> {
  await requestSync();
  const { syncedMs, failure } = await readStatus();
  if (failure && syncedMs === undefined) throw new Error(failure);
  queryClient.setQueryData(KEY, await listBookmarks());
  return null;
}

/** A deleted or hidden post has no menu, so its row has a button. */
function Row({ post: id, note }: Bookmark): ReactNode {
  const { data: post } = usePost(id);
  return (
    <div>
      {note && (
        <p dir="auto" className="px-4 pt-3 text-sm whitespace-pre-wrap text-muted-foreground wrap-anywhere">
          Your note: <bdi>{note}</bdi>
        </p>
      )}
      {post === null || post?.isDeleted ? (
        <div className="flex items-center justify-between gap-3 border-b p-4 text-sm text-muted-foreground">
          {describeAbsence(post)}
          <Button variant="outline" size="sm" onClick={() => changeBookmark(id, false)}>
            Remove bookmark
          </Button>
        </div>
      ) : (
        <Post id={id} />
      )}
    </div>
  );
}

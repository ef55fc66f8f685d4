import { Bookmark, BookmarkX } from "lucide-react";
import type { ReactNode } from "react";
import { useStore } from "../device/store.ts";
import { DropdownMenuItem } from "../ui/dropdown-menu.tsx";
import { changeBookmark } from "./change-bookmark.ts";
import { bookmarkedPosts } from "./summary.ts";

/** The menu item that adds or removes a post's bookmark. */
export function BookmarkItem({ post }: { post: string }): ReactNode {
  const isBookmarked = useStore(bookmarkedPosts).has(post);
  return (
    <DropdownMenuItem onSelect={() => changeBookmark(post, !isBookmarked)}>
      {isBookmarked ? <BookmarkX /> : <Bookmark />}
      {isBookmarked ? "Remove bookmark" : "Bookmark"}
    </DropdownMenuItem>
  );
}

import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { toast, toastError } from "../ui/toast.tsx";

/** Adds or removes a bookmark, and says so. The replica's code loads apart from the feed. */
export function changeBookmark(post: string, isBookmarked: boolean): void {
  import("./background.ts")
    .then(({ setBookmark }) => setBookmark(post, isBookmarked), throwLoadError)
    .then(() => toast(isBookmarked ? "The post is bookmarked." : "The bookmark is removed."), toastError);
}

import { FeedKind } from "@vivim/client/protos/social_pb.js";
import { Hash, Search } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { Page } from "../app/Page.tsx";
import { Feed } from "../posts/Feed.tsx";
import { getSearchHref } from "../search/query.ts";
import { Button } from "../ui/button.tsx";
import { EmptyState } from "../ui/list.tsx";
import { FollowTagButton } from "./FollowTagButton.tsx";

/** The posts that have a hashtag. */
export function TagPage({ tag }: { tag: string }): ReactNode {
  return (
    <Page title={`#${tag}`} hasBack>
      <div className="flex flex-wrap items-center justify-end gap-2 border-b px-4 py-3">
        <p className="grow basis-48 text-sm text-muted-foreground">
          Follow it to get its posts at Home. Only your operator learns of that.
        </p>
        <Button asChild size="sm" variant="secondary">
          <Link href={getSearchHref(`#${tag} `, "posts")}>
            <Search />
            Search within
          </Link>
        </Button>
        <FollowTagButton tag={tag} />
      </div>
      <Feed kind={FeedKind.TAG} subject={tag} empty={<EmptyState icon={Hash} title="No post has this hashtag" />} />
    </Page>
  );
}

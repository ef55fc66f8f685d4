import { type SyntheticEvent, useState } from "react";
import { FeedKind } from "../gen/vivim/v1/social_pb.js";
import { isPostId } from "../node/posts.ts";
import { isDid } from "../protocol/did.ts";
import { t } from "../strings.ts";
import { Button } from "../ui/button.tsx";
import { Input } from "../ui/field.tsx";
import { go } from "./frame/routes.ts";
import { Feed } from "./posts/Feed.tsx";

export function Search({ query }: { query: string }) {
  const [typed, setTyped] = useState(query);

  function find(event: SyntheticEvent): void {
    event.preventDefault();
    const wanted = typed.trim();
    go(isDid(wanted) ? "person" : isPostId(wanted) ? "why" : "search", wanted);
  }

  return (
    <>
      <form role="search" onSubmit={find} className="flex items-end gap-2">
        <Input type="search" label={t.search.label} maxLength={200} value={typed} onChange={(event) => setTyped(event.target.value)} />
        <Button type="submit" className="shrink-0">{t.views.search}</Button>
      </form>
      {query && <Feed kind={FeedKind.SEARCH} subject={query} empty={t.search.empty} />}
    </>
  );
}

import { parsePostId } from "@vivim/client/internal/protocol/pasted.ts";
import { FeedKind } from "@vivim/client/protos/social_pb.js";
import type { ResolveDomainResponse } from "@vivim/client/protos/trust_pb.js";
import { Search, SearchX, X } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { navigate, useSearch } from "wouter/use-browser-location";
import { Page } from "../app/Page.tsx";
import { VerifiedDomain } from "../people/Domain.tsx";
import { NameLink } from "../people/Name.tsx";
import { PersonList } from "../people/PersonList.tsx";
import { parseDomain } from "../people/domain-name.ts";
import { usePeopleSearch } from "../people/queries.ts";
import { useDomainOwner } from "../people/trust.ts";
import { Feed } from "../posts/Feed.tsx";
import { QuotedPost } from "../posts/QuotedPost.tsx";
import { Button } from "../ui/button.tsx";
import { useDebounced } from "../ui/hooks.ts";
import { EmptyState, QueryFallback } from "../ui/list.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { SearchBox } from "./SearchBox.tsx";
import { getSearchHref, hasSearchTerms, joinAuthor, type SearchTab, splitAuthor } from "./query.ts";

const DEBOUNCE_MS = 200;

/** Finds people by name or domain, and posts by their words or id, as the user types. The address holds the query. */
export function SearchPage({ tab }: { tab: SearchTab }): ReactNode {
  const typed = new URLSearchParams(useSearch()).get("q") ?? "";
  const query = useDebounced(typed.trim(), DEBOUNCE_MS);
  const { author, words } = tab === "posts" ? splitAuthor(typed) : { author: undefined, words: typed };
  const search = (text: string) => navigate(getSearchHref(text, tab), { replace: true });
  const tabs = [
    { href: getSearchHref(words, "people"), label: "People" },
    { href: getSearchHref(typed, "posts"), label: "Posts" },
  ];
  return (
    <Page title="Search">
      <div className="px-4 pt-3 pb-1">
        <SearchBox value={words} onChange={(text) => search(joinAuthor(author, text))} />
        {author && (
          <div className="flex items-center gap-1.5 ps-4 pt-2 text-sm">
            <span className="shrink-0 text-muted-foreground">Posts by</span>
            <NameLink did={author} />
            <Button
              size="icon"
              variant="ghost"
              className="size-8"
              aria-label="Search everybody's posts"
              onClick={() => search(words)}
            >
              <X />
            </Button>
          </div>
        )}
      </div>
      <Tabs label="Results" tabs={tabs} current={getSearchHref(typed, tab)} />
      <Results tab={tab} query={query} />
    </Page>
  );
}

function Results({ tab, query }: { tab: SearchTab; query: string }): ReactNode {
  const id = parsePostId(query);
  if (!id) return tab === "people" ? <People query={query} /> : <Posts query={query} />;
  return (
    <div className="p-4">
      <QuotedPost key={id} id={id} />
    </div>
  );
}

function People({ query }: { query: string }): ReactNode {
  const name = query.replace(/^@/, "");
  const found = usePeopleSearch(name);
  const lookup = useDomainOwner(parseDomain(name));
  const { data: owner, isLoading, error } = lookup;
  if (!found.data) return <QueryFallback query={found} />;
  const named = found.data.filter(({ did }) => did !== owner?.did);
  if (!owner && named.length === 0) {
    return isLoading || error ? <QueryFallback query={lookup} /> : <NobodyFound query={query} />;
  }
  return (
    <>
      {owner && <DomainOwner owner={owner} hasOthers={named.length > 0} />}
      <PersonList people={named} />
    </>
  );
}

/** Anybody can take a domain as a name, so its owner stands apart from those who are found by name. */
function DomainOwner({ owner, hasOthers }: { owner: ResolveDomainResponse; hasOthers: boolean }): ReactNode {
  return (
    <>
      <section aria-label="Owner of the domain">
        <div className="px-4 pt-3">
          <VerifiedDomain domain={owner.domain} />
        </div>
        <PersonList people={[owner]} />
      </section>
      {hasOthers && <h2 className="px-4 pt-3 text-sm text-muted-foreground">Found by name only</h2>}
    </>
  );
}

function NobodyFound({ query }: { query: string }): ReactNode {
  const action = (
    <Button asChild variant="secondary">
      <Link href={getSearchHref(query, "posts")} replace>
        Search posts instead
      </Link>
    </Button>
  );
  return (
    <EmptyState icon={SearchX} title="Nobody found" action={action}>
      Try the start of a name, a DID or a verified domain.
    </EmptyState>
  );
}

function Posts({ query }: { query: string }): ReactNode {
  if (!hasSearchTerms(query))
    return (
      <EmptyState icon={Search} title="Search posts">
        Type words, a hashtag, a link or an emoji.
      </EmptyState>
    );
  const empty = (
    <EmptyState icon={SearchX} title="No posts found">
      A post must contain all of these words, each as a whole word.
    </EmptyState>
  );
  return <Feed kind={FeedKind.SEARCH} subject={query} empty={empty} />;
}

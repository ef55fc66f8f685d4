// What a search's query asks for, and its address.

/** What a search lists. */
export type SearchTab = "people" | "posts";

/** The address of a search. By default a hashtag, a link or an emoji finds posts, and anything else people. */
export function getSearchHref(query: string, tab = chooseTab(query)): string {
  const path = tab === "posts" ? "/search/posts" : "/search";
  return query ? `${path}?${new URLSearchParams({ q: query }).toString()}` : path;
}

/** Whether a query holds a word or an emoji. Punctuation alone finds nothing. */
export function hasSearchTerms(query: string): boolean {
  return /[\p{L}\p{N}\p{Extended_Pictographic}\p{Emoji_Presentation}\u20e3]/u.test(query);
}

function chooseTab(query: string): SearchTab {
  return /^\s*(?:[#＃\p{Extended_Pictographic}\p{Emoji_Presentation}]|https?:|www\.)/iu.test(query)
    ? "posts"
    : "people";
}

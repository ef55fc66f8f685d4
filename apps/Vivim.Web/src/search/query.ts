// What a search's query asks for, and its address.
import { DID } from "@vivim/client/internal/protocol/did.ts";
import { isSameTag, isTag, listTags } from "@vivim/client/internal/protocol/hashtags.ts";

/** What a search lists. */
export type SearchTab = "people" | "posts";

const AUTHOR = new RegExp(`(?<!\\S)from:(${DID.source})(?: |$)`);

/** The address of a search. By default an author, a hashtag, a link or an emoji finds posts, and anything else people. */
export function getSearchHref(query: string, tab = chooseTab(query)): string {
  const path = tab === "posts" ? "/search/posts" : "/search";
  return query ? `${path}?${new URLSearchParams({ q: query }).toString()}` : path;
}

/** Whether a query holds a word or an emoji. Punctuation alone finds nothing. */
export function hasSearchTerms(query: string): boolean {
  return /[\p{L}\p{N}\p{Extended_Pictographic}\p{Emoji_Presentation}\u20e3]/u.test(query);
}

/** Separates the author to whom a query is limited, if any, from its words. */
export function splitAuthor(query: string): { author?: string; words: string } {
  return { author: AUTHOR.exec(query)?.[1], words: query.replace(AUTHOR, "") };
}

/** The query for words within an author's posts. */
export function joinAuthor(author: string | undefined, words: string): string {
  return author ? `from:${author} ${words}` : words;
}

/** Searches a private post, which the node cannot read. */
export function matchesQuery(query: string, postAuthor: string, text: string): boolean {
  const { author = postAuthor, words } = splitAuthor(query);
  const matches = (word: string) =>
    /^[#＃]/.test(word) && isTag(word.slice(1))
      ? listTags(text).some((tag) => isSameTag(tag, word.slice(1)))
      : text.toLowerCase().includes(word.toLowerCase());
  return author === postAuthor && words.split(/\s+/).every(matches);
}

function chooseTab(query: string): SearchTab {
  return /^\s*(?:[#＃\p{Extended_Pictographic}\p{Emoji_Presentation}]|from:|https?:|www\.)/iu.test(query)
    ? "posts"
    : "people";
}

// The card of a public post's first link: docs/spec/social.md#link-cards.
import type { Client } from "@connectrpc/connect";
import type { Social } from "../gen/vivim/v1/social_pb.js";
import { checkFields, EMPTY_FIELDS, type LinkCard, MAX_DOCUMENT_BYTES, measureDocument } from "../protocol/document.ts";
import { type Content, toFields } from "../transactions/entry.ts";

/** The node reads a page for at most 5 s. */
const TIMEOUT_MS = 8_000;

const PUNCTUATION = /[.,:;!?'’*…]+$/;

/** The first address with "http://" or "https://" in a text, without the punctuation of its sentence. */
export function findFirstLink(text: string): string | undefined {
  let link = (/https?:\/\/[^\s<>"“”«»。、，！？（）「」]+/i.exec(text)?.[0] ?? "").replace(PUNCTUATION, "");
  while (endsWithStray(link, "(", ")") || endsWithStray(link, "[", "]"))
    link = link.slice(0, -1).replace(PUNCTUATION, "");
  return URL.parse(link)?.href;
}

/** A bracket that the address opens belongs to it, as in /wiki/Mercury_(planet). */
function endsWithStray(link: string, opening: string, closing: string): boolean {
  return link.endsWith(closing) && link.split(closing).length > link.split(opening).length;
}

/** Asks the node for a link's card. Any failure means that there is none. */
export async function fetchCard(social: Client<typeof Social>, link: string): Promise<LinkCard | undefined> {
  try {
    const { url, title, description } = await social.makeLinkCard({ url: link }, { timeoutMs: TIMEOUT_MS });
    const card = { url, title, description };
    checkFields({ ...EMPTY_FIELDS, card });
    return card;
  } catch {
    return undefined;
  }
}

/** Adds a card to a post, if its document has room for it. */
export function addCard(content: Content, card: LinkCard | undefined): Content {
  const added = { ...content, card };
  return measureDocument(toFields(added)) <= MAX_DOCUMENT_BYTES ? added : content;
}

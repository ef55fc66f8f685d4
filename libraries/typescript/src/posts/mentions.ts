// A post mentions a person as "@did:vivim:…", because names change and are not unique.
import { DID } from "../protocol/did.ts";

/** Matches a mention, and captures its DID. A DID within a word or an address is none. */
export const MENTION = new RegExp(`(?<![\\w/=])@?(${DID.source})(?![a-z2-7])`, "g");

/** The DIDs that a post's text mentions, each once. */
export function listMentions(text: string): string[] {
  return [...new Set(text.match(MENTION)?.map((mention) => mention.replace("@", "")))];
}

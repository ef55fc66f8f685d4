// A post mentions a person as "@did:vivim:…", because names change and are not unique. Its writer sees "@Name".
import { MENTION } from "@vivim/client/internal/posts/mentions.ts";
import { hasPhrase } from "./matcher.ts";
import { formatName, shortDid } from "./plain.ts";

/** A text as its writer sees it. `mentions` maps labels such as "@Ada" to DIDs. */
export type EditableText = { text: string; mentions: Record<string, string> };

/** The "@name" that is being typed, and its place in the text. */
export type MentionQuery = { query: string; start: number; end: number };

type Person = { did: string; name: string };

/** Finds the "@name" that ends at the caret. It may have several words. An email address is none. */
export function findMentionQuery(text: string, caret: number): MentionQuery | undefined {
  const match = /(?<![\w/=@])@(?![ .])[\p{L}\p{M}\p{N}\u200c'’. -]{0,64}$/u.exec(text.slice(0, caret));
  return match ? { query: match[0].slice(1), start: match.index, end: caret } : undefined;
}

/** The first `count` words of a query. */
export function takeWords(query: string, count: number): string {
  return query.split(/[ .]+/, count).join(" ").trim();
}

/** Those whose name a query still spells. After its first word, it may just as well be the rest of the sentence. */
export function filterByQuery<T extends Person>(people: T[], query: string): T[] {
  return query === takeWords(query, 1) ? people : people.filter(({ name }) => hasPhrase(formatName(name), query));
}

/** Makes a mention of a name of several words that is typed out, if only one of these people has it. */
export function adoptTypedName(value: EditableText, { query }: MentionQuery, people: Person[]): EditableText {
  const [person, namesake] = people.filter(
    ({ name }) => name.includes(" ") && `${query.toLowerCase()} `.startsWith(`${name.toLowerCase()} `),
  );
  if (!person || namesake) return value;
  const label = `@${query.slice(0, person.name.length)}`;
  return label in value.mentions ? value : { text: value.text, mentions: { ...value.mentions, [label]: person.did } };
}

/** Replaces the "@name" with a person's label. Returns the new text, and the caret after the label. */
export function insertMention(
  { text, mentions }: EditableText,
  { start, end }: MentionQuery,
  person: Person,
): { value: EditableText; caret: number } {
  const before = text.slice(0, start);
  const after = text.slice(end).replace(/^ /, "");
  const label = chooseLabel({ text: before + after, mentions }, person);
  return {
    value: { text: `${before}${label} ${after}`, mentions: { ...mentions, [label]: person.did } },
    caret: start + label.length + 1,
  };
}

/** Turns labels into DIDs. A label that the writer has changed stays plain text. */
export function encodeMentions({ text, mentions }: EditableText): string {
  const labels = Object.keys(mentions).sort((a, b) => b.length - a.length);
  if (labels.length === 0) return text;
  const alternatives = labels.map((label) => label.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|");
  // Only Latin letters continue a label, since other scripts attach particles to a name or use no spaces.
  const pattern = new RegExp(`(?<![\\w/=])(?:${alternatives})(?![\\p{Script=Latin}\\d])`, "gu");
  return text.replace(pattern, (label) => `@${mentions[label]}`);
}

/** Turns the DIDs of a post into labels, for editing. A person of unknown name keeps the DID. */
export function decodeMentions(encoded: string, getName: (did: string) => string | undefined): EditableText {
  const mentions: EditableText["mentions"] = {};
  const text = encoded.replace(MENTION, (mention, did: string) => {
    const name = getName(did);
    if (!name) return mention;
    const label = chooseLabel({ text: encoded, mentions }, { did, name });
    mentions[label] = did;
    return label;
  });
  return { text, mentions };
}

/** The shortest label that means nothing else in this text. */
function chooseLabel({ text, mentions }: EditableText, { did, name }: Person): string {
  const labels = [`@${formatName(name)}`, `@${formatName(name)} (${shortDid(did)})`];
  const isFree = (label: string) => (label in mentions ? mentions[label] === did : !text.includes(label));
  return labels.find(isFree) ?? `@${did}`;
}

// Checks what a caller wants a post or a profile to say.
import { listMentions } from "../posts/mentions.ts";
import { cidOf } from "../protocol/cid.ts";
import {
  checkFields,
  type LinkCard,
  MAX_ALT_BYTES,
  MAX_ATTACHMENTS,
  MAX_MENTIONS,
  MAX_TEXT_BYTES,
  MAX_WARNING_LENGTH,
} from "../protocol/document.ts";
import { Invalid, utf8 } from "../protocol/encoding.ts";
import { MAX_NAME_LENGTH, splitName } from "../protocol/first-line.ts";
import { isTag, listTags, MAX_TAGS } from "../protocol/hashtags.ts";
import { type Attachment, type Content, toFields } from "../transactions/entry.ts";
import { requireDid, requireList } from "./arguments.ts";
import { requireArgument, VivimError } from "./errors.ts";
import { type FileInput, normalizeText, readAttachments } from "./inputs.ts";

/** What a post has beside its text. */
export type PostOptions = {
  files?: FileInput[];
  /** The id of a post. */
  replyTo?: string;
  /** The id of a post. */
  quote?: string;
  /** A BCP 47 tag. */
  language?: string;
  /** One line, behind which clients fold the post. */
  warning?: string;
  /** Hashtags beside those of the text and the warning. */
  tags?: string[];
  /** DIDs beside those of the text. */
  mentions?: string[];
  /** By default the node makes the card of the text's first link. With `false`, the post has none. */
  card?: LinkCard | false;
};

/** What a profile says. `isAgent` marks the account as an AI agent's, and `language` is a BCP 47 tag. */
export type ProfileInput = { name: string; about?: string; isAgent?: boolean; language?: string };

/** A post's content. It has only a card that the caller has given. */
export async function createPostContent(typed: string, options: PostOptions): Promise<Content> {
  const { files = [], language, tags = [], mentions = [], card } = options;
  const text = normalizeText(typed);
  const warning = readLine(options.warning ?? "", "A warning", MAX_WARNING_LENGTH);
  const allTags = [...new Set([...requireList(tags, "tags").map(requireTag), ...listTags(warning, text)])];
  const persons = [...new Set([...listMentions(text), ...requireList(mentions, "mentions").map(requireDid)])];
  requireArgument(persons.length <= MAX_MENTIONS, `A post mentions at most ${MAX_MENTIONS} people.`);
  const fields = { text, language, warning, tags: allTags.slice(0, MAX_TAGS), mentions: persons };
  return check({ ...fields, card: card || undefined, attachments: await createAttachments(files) });
}

/** A profile's content. Of a plain text, the first line is the name. */
export async function createProfileContent(input: ProfileInput | string, avatar?: FileInput): Promise<Content> {
  const profile: ProfileInput = typeof input === "string" ? splitName(normalizeText(input)) : input;
  const { name, about = "", isAgent, language } = profile ?? {};
  return check({
    name: readLine(name, "A name", MAX_NAME_LENGTH),
    text: normalizeText(about),
    isAgent: isAgent === true,
    language,
    attachments: await createAttachments(avatar ? [avatar] : []),
  });
}

/** Returns a hashtag without its sign. */
function requireTag(typed: string): string {
  const tag = String(typed).replace(/^[#＃]/, "");
  requireArgument(isTag(tag), `"${typed}" is not a hashtag.`);
  return tag;
}

function readLine(typed: string, noun: string, limit: number): string {
  const line = normalizeText(typed)
    .replace(/[\n\t]+/g, " ")
    .trim();
  requireArgument([...line].length <= limit, `${noun} has at most ${limit} characters.`);
  return line;
}

function check(content: Content): Content {
  const { text, language = "" } = content;
  requireArgument(utf8(text).length <= MAX_TEXT_BYTES, `A text has at most ${MAX_TEXT_BYTES} bytes.`);
  requireArgument(/^[a-zA-Z0-9-]{0,35}$/.test(language), `"${language}" is not a language tag, such as pt-BR.`);
  try {
    checkFields(toFields(content));
  } catch (cause) {
    if (!(cause instanceof Invalid)) throw cause;
    throw new VivimError("INVALID_ARGUMENT", `This does not fit into a document: ${cause.message}.`, { cause });
  }
  return content;
}

async function createAttachments(inputs: FileInput[]): Promise<Attachment[]> {
  const files = await readAttachments(inputs);
  requireArgument(files.length <= MAX_ATTACHMENTS, `A post has at most ${MAX_ATTACHMENTS} files.`);
  const attachments: Attachment[] = [];
  for (const [index, { file, mediaType, alt }] of files.entries()) {
    const { width = 0, height = 0 } = inputs[index]!;
    requireArgument(utf8(alt).length <= MAX_ALT_BYTES, `An alt text has at most ${MAX_ALT_BYTES} bytes.`);
    requireArgument(
      /^[\w.+-]{1,30}\/[\w.+-]+$/.test(mediaType) && mediaType.length <= 100,
      `"${mediaType}" is not a media type.`,
    );
    requireArgument(width >>> 0 === width && height >>> 0 === height, "A width and a height are whole numbers.");
    attachments.push({ file, mediaType, alt, width, height, cid: await cidOf(file) });
  }
  return attachments;
}

// A post from its draft to the outbox.
import { ofFriends } from "@vivim/client/internal/messages/events/conversation.ts";
import type { Sent } from "@vivim/client/internal/messages/sending.ts";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { addCard } from "@vivim/client/internal/posts/link-card.ts";
import { listMentions } from "@vivim/client/internal/posts/mentions.ts";
import {
  MAX_ALT_BYTES,
  MAX_DOCUMENT_BYTES,
  MAX_MENTIONS,
  MAX_TEXT_BYTES,
  measureDocument,
} from "@vivim/client/internal/protocol/document.ts";
import { fromHex, utf8 } from "@vivim/client/internal/protocol/encoding.ts";
import { listTags } from "@vivim/client/internal/protocol/hashtags.ts";
import { type Attachment, type Content, toFields } from "@vivim/client/internal/transactions/entry.ts";
import type { FeedPost } from "@vivim/client/protos/social_pb.js";
import type { ReplyLimit } from "@vivim/client/protos/transaction_pb.js";
import { requireSession } from "../device/device.ts";
import { loadMessageDevice } from "../messages/summary.ts";
import { enqueue } from "../outbox/outbox.ts";
import { namePostRevision } from "../outbox/replaced.ts";
import { getCachedName } from "../people/queries.ts";
import { getExtension, nameFile } from "../pictures/formats.ts";
import { inheritWarning, joinWarning, validateWarning } from "../posts/content-warning.ts";
import { enqueueRepost } from "../posts/reposting.ts";
import { pluralize } from "../text/format.ts";
import { decodeMentions, type EditableText, encodeMentions } from "../text/mentions.ts";
import { cleanName, cleanText } from "../text/plain.ts";
import { toast, toastError } from "../ui/toast.tsx";
import { type DraftPicture, loadPicture } from "./drafts.ts";
import { awaitDraftCard, type CardChoice, findCardLink } from "./link-cards.ts";

/** What the composer is open for. */
export type ComposeTarget = { kind: "new" } | { kind: "reply" | "quote" | "edit"; post: FeedPost };

/** The body of a post as its writer sees it, and its content warning. */
export type DraftText = EditableText & { warning: string };

/** A post as it is being written. Its audience is "public", "friends", or a circle's conversation. */
export type PostDraft = DraftText & {
  pictures: DraftPicture[];
  audience: string;
  replyLimit?: ReplyLimit;
  cardChoice?: CardChoice;
};

/** The audience of a text from another device, until the user chooses one. */
export const NO_AUDIENCE = "none";

/** Each target has a draft of its own, so a reply never ends up below another post. */
export function getDraftKey(target: ComposeTarget): string {
  return target.kind === "new" ? "new" : `${target.kind}/${target.post.id}`;
}

/** An empty draft, which for a reply has its parent's warning. For an edit, it is the post as it is. */
export function createDraft(target: ComposeTarget): PostDraft {
  if (target.kind !== "edit") {
    const warning = target.kind === "reply" ? inheritWarning(target.post.contentWarning) : "";
    return { text: "", mentions: {}, warning, pictures: [], audience: "public" };
  }
  const { post } = target;
  return {
    ...decodeMentions(spellOut(post), getCachedName),
    warning: post.contentWarning,
    pictures: post.attachments,
    audience: "public",
    cardChoice: { link: findCardLink(post.text), card: post.card },
  };
}

/** An edit keeps only the mentions and tags of its text, so it begins with those that the post has beside its text. */
function spellOut({ text, contentWarning, mentions, tags }: FeedPost): string {
  const written = listTags(contentWarning, text);
  const others = [
    ...mentions.filter((did) => !listMentions(text).includes(did)).map((did) => `@${did}`),
    ...tags.filter((tag) => !written.includes(tag)).map((tag) => `#${tag}`),
  ];
  return [text, others.join(" ")].filter(Boolean).join("\n\n");
}

/** The text as it will be published. That of a private post begins with its warning. */
export function getFinalText(draft: PostDraft): string {
  const body = cleanText(encodeMentions(draft));
  return draft.audience === "public" ? body : joinWarning({ warning: cleanName(draft.warning), body });
}

/** Whether the draft is a quote with nothing of its own, which is sent as a repost. */
export function isRepostDraft(target: ComposeTarget, draft: PostDraft): boolean {
  return target.kind === "quote" && !cleanText(draft.text) && !cleanName(draft.warning) && draft.pictures.length === 0;
}

function toContent(draft: PostDraft): Content & { attachments: DraftPicture[] } {
  const text = getFinalText(draft);
  const attachments = draft.pictures.map((picture) => ({ ...picture, alt: cleanText(picture.alt) }));
  return { text, warning: cleanName(draft.warning), mentions: listMentions(text), attachments };
}

/** Whether the post would show nothing but a warning: no visible text, no attachment and no quote. */
export function isEmptyPost(target: ComposeTarget, draft: PostDraft): boolean {
  const hasQuote = target.kind === "quote" || (target.kind === "edit" && target.post.quote !== "");
  return !cleanText(draft.text) && draft.pictures.length === 0 && !hasQuote;
}

/** Says why a draft cannot be published, if it breaks a limit. */
export function validateDraft(draft: PostDraft): string | undefined {
  const text = getFinalText(draft);
  const excess = utf8(text).length - MAX_TEXT_BYTES;
  if (excess > 0) return `The text is ${pluralize(excess, "byte")} too long.`;
  if (listMentions(text).length > MAX_MENTIONS) return `A post can mention at most ${MAX_MENTIONS} people.`;
  for (const [index, picture] of draft.pictures.entries()) {
    const altExcess = utf8(cleanText(picture.alt)).length - MAX_ALT_BYTES;
    if (altExcess > 0)
      return `The alt text of ${nameFile(picture)} ${index + 1} is ${pluralize(altExcess, "byte")} too long.`;
  }
  const documentExcess = measureDocument(toFields(toContent(draft))) - MAX_DOCUMENT_BYTES;
  if (documentExcess > 0 && draft.audience === "public")
    return `The text, its hashtags and the alt texts are ${pluralize(documentExcess, "byte")} too long together.`;
  return validateWarning(draft.warning);
}

/** Puts a valid draft in the outbox. */
export async function submitDraft(target: ComposeTarget, draft: PostDraft): Promise<void> {
  if (target.kind === "quote" && isRepostDraft(target, draft)) return enqueueRepost(target.post);
  const written = toContent(draft);
  const attachments = await Promise.all(written.attachments.map(loadPicture));
  if (draft.audience !== "public") return postPrivately(draft.audience, written.text, attachments);
  const language = target.kind === "edit" ? target.post.language : "";
  const content = addCard({ ...written, language, attachments }, await awaitDraftCard(draft));
  if (target.kind === "edit") {
    const value = { post: fromHex(target.post.id), mentions: { persons: content.mentions } };
    return enqueue("Edit a post", { case: "editPost", value }, content, namePostRevision(target.post));
  }
  const value = {
    mentions: content.mentions,
    replyTo: target.kind === "reply" ? fromHex(target.post.id) : undefined,
    quote: target.kind === "quote" ? fromHex(target.post.id) : undefined,
    replyLimit: draft.replyLimit,
  };
  return enqueue("Publish a post", { case: "post", value }, content);
}

async function postPrivately(audience: string, text: string, attachments: Attachment[]): Promise<void> {
  const { queueMessage } = await import("@vivim/client/internal/messages/operations.ts").catch(throwLoadError);
  const conversation = audience === "friends" ? ofFriends(requireSession().did) : audience;
  const files = attachments.flatMap(({ file, mediaType, alt }) =>
    file ? { file, mediaType, alt, name: `${nameFile({ mediaType })}${getExtension(mediaType)}` } : [],
  );
  const { outcome } = await queueMessage(
    await loadMessageDevice(),
    conversation,
    { isPost: true, content: { text } },
    files,
  );
  outcome.then(reportOutcome).catch(toastError);
}

async function reportOutcome({ id, isDelivered, isDelayed, isCancelled }: Sent): Promise<void> {
  if (isCancelled) return;
  const { hasNoReaders } = await import("@vivim/client/internal/messages/history.ts").catch(throwLoadError);
  if (await hasNoReaders(await loadMessageDevice(), id))
    toast("Only you can read this post, since you have no friends here yet.", 10_000);
  else if (isDelayed)
    toast("Your post is sent. Some readers get it later: their operators cannot be reached now.", 10_000);
  else toast(isDelivered ? "Your post is sent." : "Your post waits until the node answers.");
}

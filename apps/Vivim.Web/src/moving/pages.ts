// Renders a copy as pages that need no script and no network. Whatever a person or a node has written goes through
// `escape`. apps/Vivim.Cli/Commands/Syncing/Copying/CopyPages.cs renders the same bytes, which
// docs/spec/vectors/export.json checks.
import {
  type AccountCopy,
  type CopiedChoice,
  type CopiedConversation,
  type CopiedFile,
  type CopiedMessage,
  type CopiedNotes,
  type CopiedPerson,
  type CopiedPost,
  formatTime,
} from "./copy.ts";

const SHORT_DID_LENGTH = 19;
const PICTURE = /\.(?:avif|bmp|gif|jpg|png|webp)$/;
const ENTITIES: Record<string, string> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&apos;" };

const HEAD = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src 'self' file:; style-src 'unsafe-inline'">
<style>
:root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
main { max-width: 44rem; margin: auto; padding: 0 1rem }
article { border-top: 1px solid gray }
blockquote { margin: .5rem 0; padding: 0 .75rem; border-inline-start: 3px solid gray; overflow: hidden }
blockquote { white-space: pre-wrap; unicode-bidi: plaintext }
figure { margin: .5rem 0 }
img { max-width: 100%; max-height: 30rem }
code, figcaption, header { font-size: .875rem }
</style>
`;

const INSTRUCTIONS = `<h2 id="import">Move to another operator</h2>
<p>In its app, sign in by your recovery code.
In Settings, choose this folder or its zip file under “Move to this operator”.</p>
<p>Or use the command line, with your recovery code in the file CODE.
The first command signs out all your devices. Skip it if the command line has your signing key.</p>
<p><code>vivim id recover NAME --recovery CODE --node ADDRESS</code></p>
<p><code>vivim account import FOLDER --recovery CODE --key NAME --node ADDRESS</code></p>
<p>The export has no signing keys, no grants, and no unsent or expiring messages.</p>
`;

/** Returns each page's content by its path. */
export function renderPages(copy: AccountCopy): Map<string, string> {
  const pages = new Map([["index.html", renderIndex(copy)]]);
  for (const conversation of copy.conversations ?? []) pages.set(conversation.path, renderConversation(conversation));
  return pages;
}

function renderIndex({ time, people, posts, conversations, notes, lacks }: AccountCopy): string {
  const { profile, following, followers, friends } = people;
  const privateParts =
    conversations && notes
      ? renderList("messages", "Messages", conversations, renderLink) + renderNotes(notes)
      : '<h2 id="messages">Messages</h2>\n<p>Your messages and drafts are encrypted here, and only an import opens them.</p>\n';
  return renderPage(
    profile.name || profile.did,
    `<p>${renderCode(profile.did)}, exported from VIVIM on ${renderTime(time)}</p>\n` +
      renderText(profile.about) +
      renderFiles(profile.files, "") +
      '<nav><a href="#posts">Posts</a> · <a href="#following">People</a> · ' +
      '<a href="#messages">Messages</a> · <a href="#import">Move</a></nav>\n' +
      (lacks.length > 0 ? renderList("missing", "Missing", lacks, renderName) : "") +
      `<h2 id="posts">Posts (${posts.length})</h2>\n` +
      posts.map(renderPost).join("") +
      renderList("following", "Following", following, renderPerson) +
      renderList("followers", "Followers", followers, renderPerson) +
      renderList("friends", "Friends", friends, renderPerson) +
      privateParts +
      INSTRUCTIONS,
  );
}

function renderConversation({ id, name, messages }: CopiedConversation): string {
  const top = `<nav><a href="../index.html#messages">All conversations</a></nav>\n<p>${renderCode(id)}</p>\n`;
  return renderPage(name, top + messages.map(renderMessage).join(""));
}

function renderPage(title: string, body: string): string {
  return `${HEAD}<title>${escape(flatten(title))}</title>\n<main>\n<h1>${renderName(title)}</h1>\n${body}</main>\n`;
}

function renderPost(post: CopiedPost): string {
  const reply = post.replyTo === null ? "" : `, replies to ${renderCode(post.replyTo)}`;
  const verb = post.text === "" && post.files.length === 0 ? "reposts" : "quotes";
  const quote = post.quote === null ? "" : `, ${verb} ${renderCode(post.quote)}`;
  return renderArticle(
    post.id,
    renderTime(post.time) + reply + quote,
    renderText(post.text) + renderFiles(post.files, ""),
  );
}

function renderMessage(message: CopiedMessage): string {
  const kind = message.kind === "message" ? "" : `, ${escape(message.kind)}`;
  const ai = message.ai && `, written by the AI ${renderName(message.ai)}`;
  const reply = message.replyTo === null ? "" : `, <a href="#${escape(message.replyTo)}">a reply</a>`;
  // Only a device's own words stand outside the bars, so no text can pass for a change of the members.
  const text = message.kind === "system" ? `<p>${renderName(message.text)}</p>\n` : renderText(message.text);
  const quotes = message.quotes.map(
    (one) => `<p>quotes ${renderSender(one.sender)}, ${renderTime(one.time)}</p>\n${renderText(one.text)}`,
  );
  return renderArticle(
    message.id,
    `${renderSender(message.sender)}, ${renderTime(message.time)}${kind}${ai}${reply}`,
    text +
      renderChoices("Option", message.poll) +
      quotes.join("") +
      renderFiles(message.files, "../") +
      renderEarlier(message.earlierTexts.map(renderText)) +
      renderChoices("Reaction", message.reactions),
  );
}

function renderNotes({ drafts, lists, bookmarks, assistant }: CopiedNotes): string {
  return (
    renderList("drafts", "Drafts", drafts, ({ name, text }) => renderName(name) + renderText(text)) +
    renderList("lists", "Lists", lists, ({ name, items }) => renderName(name) + items.map(renderText).join("")) +
    renderList(
      "bookmarks",
      "Bookmarks",
      bookmarks,
      ({ post, note, timeMs }) => `${renderTime(formatTime(timeMs))}, ${renderCode(post)}${renderText(note)}`,
    ) +
    renderList("notes", "Notes for your assistant", assistant, ({ time, text }) => renderTime(time) + renderText(text))
  );
}

function renderList<T>(id: string, heading: string, items: T[], render: (item: T) => string): string {
  const rows = items.map((item) => `<li>${render(item)}</li>\n`).join("");
  return `<h2 id="${id}">${heading} (${items.length})</h2>\n<ul>\n${rows}</ul>\n`;
}

function renderArticle(id: string, header: string, body: string): string {
  return `<article id="${escape(id)}">\n<header>${header}</header>\n${body}</article>\n`;
}

function renderEarlier(versions: string[]): string {
  return versions.map((one) => `<details><summary>Earlier version</summary>\n${one}</details>\n`).join("");
}

function renderChoices(noun: string, choices: CopiedChoice[]): string {
  const renderChoice = ({ text, people }: CopiedChoice) =>
    `<p>${noun} ${renderName(text)}: ${people.map(renderSender).join(", ") || "nobody"}</p>\n`;
  return choices.map(renderChoice).join("");
}

/** `root` leads from the page to the export's folder. */
function renderFiles(files: CopiedFile[], root: string): string {
  function renderFile({ cid, name, alt, path }: CopiedFile): string {
    const described = [name, alt].map((one) => one && ` ${renderName(one)}`).join("");
    if (path === null) return `<p>The export lacks the file ${renderCode(cid)}${described}</p>\n`;
    const address = escape(root + path);
    const picture = PICTURE.test(path) ? `<img src="${address}" alt="${escape(alt)}" loading="lazy">` : "";
    return `<figure>${picture}<figcaption><a href="${address}">${escape(path)}</a>${described}</figcaption></figure>\n`;
  }

  return files.map(renderFile).join("");
}

function renderLink({ path, name, messages }: CopiedConversation): string {
  return `<a href="${escape(path)}">${renderName(name)}</a> (${messages.length})`;
}

function renderPerson({ did, name }: CopiedPerson): string {
  return `${renderName(name)} ${renderCode(did)}`;
}

/** Anybody can take any name, so the start of the DID stands beside it. */
function renderSender({ did, name }: CopiedPerson): string {
  return renderPerson({ did: did.slice(0, SHORT_DID_LENGTH), name });
}

function renderTime(time: string): string {
  return `<time datetime="${time}">${time.slice(0, 10)} ${time.slice(11, 16)} UTC</time>`;
}

/** A block of its own ends every change of direction within it. */
function renderText(text: string | null): string {
  if (text === null) return "<p>The export lacks this text.</p>\n";
  return text && `<blockquote dir="auto">${escape(text)}</blockquote>\n`;
}

function renderName(name: string): string {
  return `<bdi>${escape(flatten(name))}</bdi>`;
}

function renderCode(id: string): string {
  return `<code>${escape(flatten(id))}</code>`;
}

/** Replaces what could end a name's isolation, and so turn the words after it around. */
function flatten(name: string): string {
  return name.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, " ");
}

function escape(text: string): string {
  return text.replace(/[&<>"']/g, (character) => ENTITIES[character] ?? "");
}

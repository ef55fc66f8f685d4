// Checks what callers pass, so that a mistake is named before anything is signed or sent.
import type { Message } from "../messages/events/view.ts";
import { isPostId } from "../posts/verification.ts";
import { parseDid } from "../protocol/did.ts";
import { requireArgument } from "./errors.ts";

/** Returns a node's address without a path. */
export function requireNodeUrl(node: string | URL): string {
  const url = URL.parse(String(node).trim());
  requireArgument(!String(node).includes("@"), "A node's URL has no user or password.");
  const isValid = url && ["http:", "https:"].includes(url.protocol);
  requireArgument(isValid, `"${node}" is not the URL of a node, such as http://127.0.0.1:8080.`);
  return url.origin;
}

/** Returns a DID as the chain writes it, also of a pasted one. */
export function requireDid(text: string): string {
  const did = parseDid(String(text));
  requireArgument(did, `"${text}" is not a did:vivim.`);
  return did;
}

/** Returns a list, which plain JavaScript can confuse with its one item. */
export function requireList<T>(items: T[], name: string): T[] {
  requireArgument(Array.isArray(items), `${name} must be an array.`);
  return items;
}

/** Returns a message, which is easily confused with its id, or with the result of sending it. */
export function requireMessage(message: Message): Message {
  requireArgument(message?.conversation && message.sender, "This needs a message, as inbox and list return it.");
  return message;
}

/** Returns a post's id. */
export function requirePostId(text: string): string {
  const id = String(text).trim().toLowerCase();
  requireArgument(isPostId(id), `"${text}" is not the id of a post, which has 64 hexadecimal digits.`);
  return id;
}

/** Returns an invitation's code, also from its link. */
export function parseInvitation(text: string): string {
  return /[#&]invitation=([^&]*)/.exec(text)?.[1]?.trim() ?? text.trim();
}

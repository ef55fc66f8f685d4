// What a push holds, and how it is shown: docs/spec/web-push.md#payload.
import { formatName, isBlank, isolate } from "../text/plain.ts";

/** A push's payload. A newer node may send a kind that this version does not know. */
export type Alert = { kind: string; timeMs: number; chat?: string; sender?: string; name?: string; post?: string };

/** A notification's words, and the view that it opens. One replaces another of its tag. */
export type Wording = { title: string; body: string; path: string; tag: string };

const VERBS: Record<string, string> = { mention: "mentioned you", reply: "replied to you", quote: "quoted your post" };

/** Reads a payload. Browsers demand a notification for every push, so anything else becomes an alert without a kind. */
export function parseAlert(text: string): Alert {
  const fallback = { kind: "", timeMs: Date.now() };
  try {
    return { ...fallback, ...(JSON.parse(text) as Partial<Alert>) };
  } catch {
    return fallback;
  }
}

/** Puts an alert into words. `circleName` comes from this browser, since no push carries it. */
export function describeAlert({ kind, chat = "", name = "", post = "" }: Alert, circleName?: string): Wording {
  const who = isBlank(name) ? "Somebody" : isolate(formatName(name));
  const inChat = { path: `/chat/${chat}`, tag: `chat/${chat}` };
  const circle = chat.startsWith("circle:") && isolate(formatName(circleName ?? "A circle"));
  switch (kind) {
    case "message":
      return { ...inChat, title: circle || who, body: circle ? `New message from ${who}` : "New message" };
    case "call":
      return { ...inChat, title: circle || who, body: circle ? `Call from ${who}` : "Call", tag: `call/${chat}` };
    case "request":
      return { ...inChat, title: "Message request", body: "Somebody would like to write to you." };
    case "invitation":
      return { ...inChat, title: "Invitation", body: "You are invited to a circle." };
    case "mention":
    case "reply":
    case "quote":
      return { title: `${who} ${VERBS[kind]}`, body: "", path: `/post/${post}`, tag: `post/${post}` };
    case "approval":
      return { title: "Approval needed", body: "An AI client waits for you.", path: "/settings#requests", tag: kind };
    default:
      return { title: "VIVIM", body: "There is something new.", path: "/", tag: "other" };
  }
}

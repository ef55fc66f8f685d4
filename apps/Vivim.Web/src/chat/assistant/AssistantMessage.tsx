// One message of a thread with the assistant, and its form for assistant-ui.
import { MessagePrimitive, type MessageStatus, type ThreadMessageLike } from "@assistant-ui/react";
import {
  ChatAnswerState,
  ChatAuthor,
  type ChatContext,
  type ChatThreadMessage,
  ChatToolKind,
  ChatToolState,
} from "@vivim/client/protos/chat_pb.js";
import { Pencil } from "lucide-react";
import type { ComponentProps, ReactNode } from "react";
import { RichText } from "../../text/RichText.tsx";
import { pluralize } from "../../text/format.ts";
import { excerpt } from "../../text/plain.ts";
import { ErrorAlert } from "../../ui/alert.tsx";
import { Button } from "../../ui/button.tsx";
import { AiBadge } from "../ChatIdentity.tsx";
import { EarlierTexts } from "../EarlierTexts.tsx";
import { formatCharge } from "../service.ts";
import { Markdown } from "./Markdown.tsx";
import type { PlacedCall } from "./approval.ts";
import { COMPONENTS, Unsupported } from "./generated.tsx";
import {
  CreateCircleToolUI,
  CreatePostToolUI,
  FollowToolUI,
  FriendRequestToolUI,
  OtherToolUI,
  ReplyToolUI,
} from "./tool-uis.tsx";

const PARTS: ComponentProps<typeof MessagePrimitive.Parts>["components"] = {
  Text: Markdown,
  Empty: () => null,
  tools: {
    by_name: {
      create_post: CreatePostToolUI,
      reply_to_post: ReplyToolUI,
      follow: FollowToolUI,
      send_friend_request: FriendRequestToolUI,
      create_circle: CreateCircleToolUI,
    },
    Fallback: OtherToolUI,
  },
  generativeUI: { components: COMPONENTS, Fallback: Unsupported },
};

const ENDINGS: Partial<Record<ChatAnswerState, string>> = {
  [ChatAnswerState.RUNNING]: "Writing…",
  [ChatAnswerState.STOPPED]: "Stopped",
  [ChatAnswerState.CUT]: "Cut at a limit",
  [ChatAnswerState.INTERRUPTED]: "Interrupted by a restart of the node. Ask again to go on",
};

/** Converts a message. Its `custom.source` is the original. */
export function convertMessage(thread: string, source: ChatThreadMessage): ThreadMessageLike {
  const { number, text, toolCalls } = source;
  const common = { id: `${number}`, createdAt: new Date(Number(source.createdMs)), metadata: { custom: { source } } };
  if (source.role === ChatAuthor.PERSON) return { ...common, role: "user", content: [{ type: "text", text }] };
  const calls = toolCalls.map((call, index) => {
    if (call.kind === ChatToolKind.COMPONENT && call.state === ChatToolState.DONE) {
      return {
        type: "generative-ui",
        spec: { root: { component: call.name, props: { json: call.arguments } } },
      } as const;
    }
    // A call that the node has refused needs no card, whatever its name.
    const toolName = call.state === ChatToolState.FAILED && !call.approval ? "refused" : call.name;
    const artifact: PlacedCall = { thread, message: number, index, call, model: source.charge?.model };
    return { type: "tool-call", toolCallId: `${number}/${index}`, toolName, artifact } as const;
  });
  return { ...common, role: "assistant", content: [{ type: "text", text }, ...calls], status: toStatus(source) };
}

function toStatus({ state }: ChatThreadMessage): MessageStatus {
  if (state === ChatAnswerState.RUNNING) return { type: "running" };
  if (state === ChatAnswerState.WAITING) return { type: "requires-action", reason: "tool-calls" };
  return state === ChatAnswerState.DONE
    ? { type: "complete", reason: "stop" }
    : { type: "incomplete", reason: "other" };
}

/** The user's words. `earlier` has the texts that edits have replaced. */
export function Question({
  message,
  earlier,
  onEdit,
}: {
  message: ChatThreadMessage;
  earlier: string[];
  onEdit?: () => void;
}): ReactNode {
  return (
    <MessagePrimitive.Root asChild>
      <article aria-label="You" className="flex flex-col items-end gap-1">
        <div className="flex max-w-[85%] items-center gap-1">
          {onEdit && (
            <Button
              variant="ghost"
              size="icon"
              aria-label="Edit your question"
              className="[&_svg]:size-4"
              onClick={onEdit}
            >
              <Pencil />
            </Button>
          )}
          <div className="min-w-0 rounded-2xl rounded-ee-md bg-accent px-3.5 py-2">
            <RichText text={message.text} />
          </div>
        </div>
        {message.replaces > 0n && <EarlierTexts texts={earlier} />}
      </article>
    </MessagePrimitive.Root>
  );
}

/** One call of the model: its text, its tools, and what it has cost. */
export function Answer({ message: { state, charge, failure, context } }: { message: ChatThreadMessage }): ReactNode {
  const notes = [
    state === ChatAnswerState.RUNNING ? undefined : formatCharge(charge),
    ENDINGS[state],
    context && describeDropped(context),
  ];
  return (
    <MessagePrimitive.Root asChild>
      <article
        aria-label="Assistant"
        aria-busy={state === ChatAnswerState.RUNNING}
        className="flex flex-col items-start gap-2"
      >
        <MessagePrimitive.Parts components={PARTS} />
        {failure && <ErrorAlert error={excerpt(failure.replace(/^[A-Z_]+: /, "No answer: "), 500)} />}
        <p className="flex flex-wrap items-center gap-2 text-xs text-muted-foreground">
          <AiBadge />
          {notes.filter(Boolean).join(" · ")}
        </p>
      </article>
    </MessagePrimitive.Root>
  );
}

/** Says what did not fit into an answer's prompt. */
function describeDropped({ droppedMessages, droppedNotes, droppedResults }: ChatContext): string {
  const parts = Object.entries({
    "earlier message": droppedMessages,
    note: droppedNotes,
    "tool result": droppedResults,
  })
    .filter(([, count]) => count > 0)
    .map(([noun, count]) => pluralize(count, noun));
  return parts.length > 0 ? `Left out for lack of room: ${parts.join(", ")}` : "";
}

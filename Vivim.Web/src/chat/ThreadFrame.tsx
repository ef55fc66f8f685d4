// What the chats with people and with the assistant share: the header, the scrolling list and the composer.
import {
  type AppendMessage,
  type AssistantRuntime,
  AssistantRuntimeProvider,
  ComposerPrimitive,
  type MessageState,
  ThreadPrimitive,
} from "@assistant-ui/react";
import { ArrowDown, ArrowLeft, ArrowUp, Square } from "lucide-react";
import { type ReactNode, useEffect } from "react";
import { Link } from "wouter";
import { Button } from "../ui/button.tsx";

type Props = {
  runtime: AssistantRuntime;
  /** Names the unsent text, which survives a reload. */
  draftKey: string;
  header: ReactNode;
  /** Stands above the first message. */
  intro: ReactNode;
  renderMessage: (message: MessageState) => ReactNode;
  footer: ReactNode;
};

/** The open composers, by the item of their draft. */
const composers = new Map<string, AssistantRuntime["thread"]["composer"]>();

const getDraftItem = (draftKey: string) => `draft/chat/${draftKey}`;

/** Returns the text that the user has typed. */
export function getText({ content }: AppendMessage): string {
  return content.map((part) => (part.type === "text" ? part.text : "")).join("");
}

/** Gives back what could not be sent, before what the user has typed since. A closed chat gets only the text. */
export async function restoreDraft(draftKey: string, text: string, files: File[] = []): Promise<void> {
  const item = getDraftItem(draftKey);
  const composer = composers.get(item);
  const restored = [text, composer?.getState().text ?? localStorage.getItem(item)].filter(Boolean).join("\n");
  if (!composer) return localStorage.setItem(item, restored);
  composer.setText(restored);
  for (const file of files) await composer.addAttachment(file);
}

/** Takes the unsent text of a chat along to its new address. */
export async function moveDraft(from: string, to: string): Promise<void> {
  const item = getDraftItem(from);
  const text = composers.get(item)?.getState().text ?? localStorage.getItem(item);
  localStorage.removeItem(item);
  // Another tab may have moved the same text.
  if (text && text !== localStorage.getItem(getDraftItem(to))) await restoreDraft(to, text);
}

/** A chat that fills its pane, and follows its end unless the user scrolls away. */
export function ThreadFrame({ runtime, draftKey, header, intro, renderMessage, footer }: Props): ReactNode {
  useEffect(() => keepDraft(runtime, getDraftItem(draftKey)), [runtime, draftKey]);
  return (
    <AssistantRuntimeProvider runtime={runtime}>
      <ThreadPrimitive.Root className="flex min-h-0 grow flex-col">
        <div className="flex h-14 shrink-0 items-center gap-3 border-b px-4">
          <Button asChild variant="ghost" size="icon" className="-mx-2 md:hidden">
            <Link href="/chat" aria-label="All chats">
              <ArrowLeft />
            </Link>
          </Button>
          {header}
        </div>
        <ThreadPrimitive.Viewport
          role="log"
          aria-label="Messages"
          tabIndex={0}
          className="relative flex min-h-0 grow flex-col gap-3 overflow-y-auto px-4 pt-3 -outline-offset-2"
        >
          {intro}
          <ThreadPrimitive.Messages>{({ message }) => renderMessage(message)}</ThreadPrimitive.Messages>
          <div className="sticky bottom-0 mt-auto flex h-0 justify-start">
            <ThreadPrimitive.ScrollToBottom asChild>
              <Button
                variant="outline"
                size="icon"
                aria-label="Scroll to the end"
                className="-mt-12 shadow-md disabled:invisible"
              >
                <ArrowDown />
              </Button>
            </ThreadPrimitive.ScrollToBottom>
          </div>
        </ThreadPrimitive.Viewport>
        <div className="grid shrink-0 grid-cols-1 gap-2 border-t p-3">{footer}</div>
      </ThreadPrimitive.Root>
    </AssistantRuntimeProvider>
  );
}

type ComposerProps = { placeholder: string; isRunning?: boolean; children?: ReactNode };

/** Enter sends, and Shift+Enter begins a line. `children` stand before the text. */
export function ChatComposer({ placeholder, isRunning, children }: ComposerProps): ReactNode {
  return (
    <ComposerPrimitive.Root className="flex items-end gap-1 rounded-3xl border border-input p-1 focus-within:border-primary">
      {children}
      <ComposerPrimitive.Input
        aria-label="Message"
        dir="auto"
        placeholder={placeholder}
        maxRows={8}
        cancelOnEscape={false}
        className="min-w-0 grow resize-none self-center px-2.5 py-1.5 text-base outline-none"
      />
      {isRunning ? (
        <ComposerPrimitive.Cancel asChild>
          <Button variant="secondary" size="icon" aria-label="Stop the answer">
            <Square className="fill-current p-0.5" />
          </Button>
        </ComposerPrimitive.Cancel>
      ) : (
        <ComposerPrimitive.Send asChild>
          <Button size="icon" aria-label="Send">
            <ArrowUp />
          </Button>
        </ComposerPrimitive.Send>
      )}
    </ComposerPrimitive.Root>
  );
}

/** Loads the page before the first message. */
export function LoadEarlier(): ReactNode {
  return (
    <ThreadPrimitive.LoadEarlier asChild>
      <Button variant="secondary" size="sm" className="self-center">
        Show earlier messages
      </Button>
    </ThreadPrimitive.LoadEarlier>
  );
}

function keepDraft({ thread: { composer } }: AssistantRuntime, item: string): () => void {
  const stored = localStorage.getItem(item);
  if (stored) composer.setText(stored);
  composers.set(item, composer);
  const unsubscribe = composer.subscribe(() => {
    const { text } = composer.getState();
    try {
      if (text) localStorage.setItem(item, text);
      else localStorage.removeItem(item);
    } catch {
      // The storage is full. The text stays in the composer.
    }
  });
  return () => {
    composers.delete(item);
    unsubscribe();
  };
}

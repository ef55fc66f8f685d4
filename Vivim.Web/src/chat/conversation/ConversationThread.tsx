import {
  type AppendMessage,
  AttachmentPrimitive,
  ComposerPrimitive,
  type MessageState,
  type ThreadMessageLike,
  useExternalStoreRuntime,
} from "@assistant-ui/react";
import { Lock, Paperclip, X } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { requireSession } from "../../device/device.ts";
import { CircleRole } from "../../gen/vivim/v1/circle_pb.js";
import { MessageType } from "../../gen/vivim/v1/message_pb.js";
import { findCircle } from "../../messages/events/conversation.ts";
import { isKeyChange } from "../../messages/events/system-messages.ts";
import type { Message } from "../../messages/events/view.ts";
import { type Conversation, updateConversation } from "../../messages/history.ts";
import { sendMessage } from "../../messages/operations.ts";
import { pluralize } from "../../text/format.ts";
import { RichText } from "../../text/RichText.tsx";
import { ErrorAlert } from "../../ui/alert.tsx";
import { Button } from "../../ui/button.tsx";
import { EmptyState, QueryFallback } from "../../ui/list.tsx";
import { toastError } from "../../ui/toast.tsx";
import { AiBadge } from "../ChatIdentity.tsx";
import { getChatHref } from "../address.ts";
import { useConversations, useIsCatchingUp, useMessageOptions, useMessages } from "../queries.ts";
import { ChatComposer, getText, LoadEarlier, moveDraft, restoreDraft, ThreadFrame } from "../ThreadFrame.tsx";
import { stopTranslating, useTranslations } from "./assistance.ts";
import { ConversationHeader } from "./ConversationHeader.tsx";
import { describeMessage } from "./describe.ts";
import { attachmentAdapter, prepareFile } from "./files.ts";
import { MessageRow } from "./MessageRow.tsx";
import { Closable, ExcludedNote, InviteesNote, OutsiderNote, RequestBar } from "./notices.tsx";

/** A conversation opens with this many messages, however many it has. */
const PAGE_SIZE = 50;
const NONE: Message[] = [];

/** An encrypted conversation with a person or a circle. */
export function ConversationThread({ id }: { id: string }): ReactNode {
  const conversations = useConversations().data;
  const conversation = conversations?.find((one) => one.id === id);
  const [limit, setLimit] = useState(PAGE_SIZE);
  const query = useMessages(id, limit);
  const messages = query.data ?? NONE;
  const [parent, setParent] = useState<Message>();
  const [uploads, setUploads] = useState(0);
  const options = useMessageOptions();
  const isCatchingUp = useIsCatchingUp();
  const translating = useTranslations(messages, conversation?.language);
  const isMember = conversation !== undefined && conversation.role >= CircleRole.MEMBER && !conversation.isShutOut;
  const canWrite = !findCircle(id) || isMember;
  const hasEarlier = messages.length >= limit;
  const keyChanges = messages.filter(isKeyChange);
  useMarkAsRead(conversation);
  useFollowMove(id, conversations);

  async function send(draft: AppendMessage): Promise<void> {
    const text = getText(draft);
    const files = (draft.attachments ?? []).flatMap(({ file }) => file ?? []);
    const reply = parent && { replyTo: parent.id, threadId: parent.threadId || parent.id };
    setParent(undefined);
    setUploads((count) => count + files.length);
    // Until its files are uploaded, a message is stored nowhere.
    const warn = (event: Event) => files.length > 0 && event.preventDefault();
    addEventListener("beforeunload", warn);
    try {
      await sendMessage(id, { content: { text }, ...reply }, await Promise.all(files.map(prepareFile)));
    } catch (failure) {
      toastError(failure);
      setParent(parent);
      await restoreDraft(id, text, files);
    } finally {
      removeEventListener("beforeunload", warn);
      setUploads((count) => count - files.length);
    }
  }

  const runtime = useExternalStoreRuntime({
    messages,
    convertMessage,
    isRunning: false,
    hasEarlier,
    onLoadEarlier: async () => setLimit(limit + PAGE_SIZE),
    onNew: async (draft: AppendMessage) => void send(draft),
    adapters: options?.maxAttachments === 0 ? undefined : { attachments: attachmentAdapter },
  });

  function renderMessage({ metadata }: MessageState): ReactNode {
    const message = metadata.custom.source as Message | undefined;
    if (!message) return null;
    const found = translating.translations?.get(message.id);
    const translation = found?.source === message.content.text ? found.text : undefined;
    // The user's own key vouches for what comes from their archive.
    const precedesKeyChange = keyChanges.some(
      ({ sender, sequence }) => sequence > message.sequence && [message.sender, requireSession().did].includes(sender),
    );
    return (
      <MessageRow
        message={message}
        translation={translation}
        options={canWrite ? options : undefined}
        isRequest={conversation?.isRequest}
        precedesKeyChange={precedesKeyChange}
        onReply={setParent}
      />
    );
  }

  const footer = (
    <>
      {conversation && <AiNotices conversation={conversation} translating={translating} />}
      <ErrorAlert error={translating.error} />
      {uploads > 0 && (
        <p role="status" className="text-sm text-muted-foreground">
          Sending {pluralize(uploads, "file")}…
        </p>
      )}
      {conversation?.isRequest && <RequestBar id={id} />}
      {canWrite && conversation?.roster && <InviteesNote roster={conversation.roster} />}
      {canWrite && conversation && <ExcludedNote excluded={conversation.excluded} />}
      {parent && (
        <Closable label="Do not reply" onClose={() => setParent(undefined)}>
          Replying to <bdi>{describeMessage(parent)}</bdi>
        </Closable>
      )}
      {canWrite && <Composer canAttach={options?.maxAttachments !== 0} />}
      {!canWrite && conversations && !conversation?.isRequest && <OutsiderNote conversation={conversation} />}
    </>
  );
  const empty = messages.length === 0 && !isCatchingUp && (
    <EmptyState icon={Lock} title="No messages yet">
      Only the people in this conversation can read what you write.
    </EmptyState>
  );
  return (
    <ThreadFrame
      runtime={runtime}
      draftKey={id}
      header={<ConversationHeader id={id} conversation={conversation} canWrite={canWrite} />}
      intro={!query.data ? <QueryFallback query={query} rows={2} /> : hasEarlier ? <LoadEarlier /> : empty}
      renderMessage={renderMessage}
      footer={footer}
    />
  );
}

/** assistant-ui knows only two sides, so the others stand on the assistant's. Its `custom.source` is the original. */
function convertMessage(source: Message): ThreadMessageLike {
  const side = source.sender === requireSession().did ? "user" : "assistant";
  return {
    id: source.id,
    role: source.type === MessageType.SYSTEM || source.call ? "system" : side,
    content: [{ type: "text", text: source.content.text }],
    metadata: { custom: { source } },
  };
}

/** A circle's former address leads to its successor. */
function useFollowMove(id: string, conversations: Conversation[] | undefined): void {
  const successor = conversations?.find(({ formerIds }) => formerIds.includes(id))?.id;
  useEffect(() => {
    if (!successor) return;
    void moveDraft(id, successor).catch(console.warn);
    navigate(getChatHref(successor), { replace: true });
  }, [id, successor]);
}

function useMarkAsRead(conversation: Conversation | undefined): void {
  const id = conversation?.id;
  const unread = conversation?.isUnread ? conversation.last?.sequence : undefined;
  useEffect(() => {
    if (id === undefined || unread === undefined) return undefined;
    const mark = () =>
      void (document.hidden || updateConversation(id, { readOrder: Number(unread) }).catch(console.warn));
    mark();
    document.addEventListener("visibilitychange", mark);
    return () => document.removeEventListener("visibilitychange", mark);
  }, [id, unread]);
}

type NoticesProps = { conversation: Conversation; translating: ReturnType<typeof useTranslations> };

function AiNotices({ conversation, translating: { translations, isFetching } }: NoticesProps): ReactNode {
  const { id, summary, language } = conversation;
  const failed = [...(translations?.values() ?? [])].filter(({ text }) => text === undefined).length;
  return (
    <>
      {summary && (
        <Closable label="Dismiss the summary" onClose={() => updateConversation(id, { summary: undefined })}>
          <section aria-label="Summary" tabIndex={0} className="max-h-48 overflow-y-auto">
            <p className="mb-1 flex flex-wrap items-center gap-2 text-xs text-muted-foreground">
              <AiBadge name="summary, only for you" /> {summary.note}
            </p>
            <RichText text={summary.text} className="line-clamp-none" />
          </section>
        </Closable>
      )}
      {language !== undefined && (
        <Closable label="Stop translating" onClose={() => stopTranslating(id)}>
          The AI {isFetching ? "is translating" : "reads new messages, to translate them"} into <bdi>{language}</bdi>.
          {failed > 0 && ` It could not translate ${pluralize(failed, "message")}.`}
        </Closable>
      )}
    </>
  );
}

function Composer({ canAttach }: { canAttach: boolean }): ReactNode {
  return (
    <>
      <div className="flex flex-wrap gap-1 empty:hidden">
        <ComposerPrimitive.Attachments>
          {({ attachment }) => (
            <AttachmentPrimitive.Root className="flex max-w-60 items-center rounded-full bg-muted ps-3 text-sm">
              <bdi className="truncate">{attachment.name}</bdi>
              <AttachmentPrimitive.Remove asChild>
                <Button variant="ghost" size="icon" aria-label={`Remove ${attachment.name}`} className="[&_svg]:size-4">
                  <X />
                </Button>
              </AttachmentPrimitive.Remove>
            </AttachmentPrimitive.Root>
          )}
        </ComposerPrimitive.Attachments>
      </div>
      <ChatComposer placeholder="Write an encrypted message">
        {canAttach && (
          <ComposerPrimitive.AddAttachment asChild>
            <Button variant="ghost" size="icon" aria-label="Attach files">
              <Paperclip />
            </Button>
          </ComposerPrimitive.AddAttachment>
        )}
      </ChatComposer>
    </>
  );
}

// What a message holds, for each of its types but SYSTEM.
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { type MessageTool, MessageType, type SharedMessage } from "@vivim/client/protos/message_pb.js";
import { Wrench } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Name } from "../../people/Name.tsx";
import { Fold } from "../../posts/Fold.tsx";
import { FoldedText } from "../../posts/FoldedText.tsx";
import { splitWarning } from "../../posts/content-warning.ts";
import { RichText } from "../../text/RichText.tsx";
import { pluralize } from "../../text/format.ts";
import { excerpt, neutralizeBidi } from "../../text/plain.ts";
import { AiBadge } from "../ChatIdentity.tsx";
import { formatDollars } from "../service.ts";
import { EncryptedFiles } from "./EncryptedFiles.tsx";
import { PollView } from "./PollView.tsx";

type Props = { message: Message; translation?: string; canVote?: boolean };

/** The text, the files, the poll or the tool of a message. What an AI has written is always marked. */
export function MessageBody({ message, translation, canVote = false }: Props): ReactNode {
  const { content, metadata, attachments, poll, shared } = message;
  if (message.isDeleted) return <p className="text-muted-foreground italic">This message is deleted.</p>;
  // A reply to a private post is a message like any other, so any message can have a warning.
  const { warning, body } = splitWarning(content.text);
  const { prompt, cost_micros: cost } = metadata ?? {};
  return (
    <div className="grid grid-cols-1 justify-items-start gap-1">
      {content.ai && (
        <p className="flex max-w-full flex-wrap items-center gap-x-2 text-xs text-muted-foreground">
          <AiBadge name={content.ai} />
          {typeof prompt === "string" && <bdi>asked “{excerpt(prompt, 120)}”</bdi>}
          {typeof cost === "number" && formatDollars(cost)}
        </p>
      )}
      <Fold warning={warning}>
        {attachments.length > 0 && <EncryptedFiles files={attachments} />}
        <Text text={body} language={content.language} translation={translation && splitWarning(translation).body} />
        {content.tool && <Tool tool={content.tool} isResult={message.type === MessageType.TOOL_RESULT} />}
        {poll && <PollView message={message} poll={poll} canVote={canVote} />}
        {shared.length > 0 && <Shared quotes={shared} />}
      </Fold>
    </div>
  );
}

function Text({ text, language, translation }: { text: string; language: string; translation?: string }): ReactNode {
  const [showsOriginal, setShowsOriginal] = useState(false);
  const isTranslated = translation !== undefined && translation !== text;
  if (!text) return null;
  return (
    <div className="max-w-full">
      {isTranslated && !showsOriginal ? <RichText text={translation} /> : <RichText text={text} language={language} />}
      {isTranslated && (
        <button
          type="button"
          className="py-1 text-xs text-muted-foreground underline"
          onClick={() => setShowsOriginal(!showsOriginal)}
        >
          {showsOriginal ? "Show the AI's translation" : "Translated by AI. Show the original"}
        </button>
      )}
    </div>
  );
}

/** Another member's AI has made this call. It runs nothing here. */
function Tool({ tool, isResult }: { tool: MessageTool; isResult: boolean }): ReactNode {
  return (
    <details className="max-w-full rounded-xl border bg-background px-3 py-1 text-sm">
      <summary className="py-1">
        <Wrench className="me-1 inline size-4" />
        {isResult ? "Result of" : "Call of"} <code>{excerpt(tool.name)}</code>
      </summary>
      <pre className="overflow-hidden pb-2 text-xs break-all whitespace-pre-wrap">{neutralizeBidi(tool.json)}</pre>
    </details>
  );
}

function Shared({ quotes }: { quotes: SharedMessage[] }): ReactNode {
  return (
    <details open={quotes.length <= 10} className="max-w-full rounded-xl border bg-background px-3 py-1">
      <summary className="py-1 text-xs text-muted-foreground">
        {pluralize(quotes.length, "message")}, as the sender quotes them
      </summary>
      <ol className="grid grid-cols-1 gap-2 pb-2">
        {quotes.map(({ author, ai, text }, index) => (
          <li key={index} className="border-s-2 ps-2">
            <div className="flex items-center gap-2 text-sm">{ai ? <AiBadge name={ai} /> : <Name did={author} />}</div>
            <FoldedText text={text} />
          </li>
        ))}
      </ol>
    </details>
  );
}

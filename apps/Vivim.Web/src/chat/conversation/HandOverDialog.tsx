import { updateConversation } from "@vivim/client/internal/messages/history.ts";
import { type ReactNode, useState } from "react";
import { getMessageDevice } from "../../messages/device.ts";
import { neutralizeBidi } from "../../text/plain.ts";
import { Alert } from "../../ui/alert.tsx";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { Field } from "../../ui/field.tsx";
import { Input } from "../../ui/input.tsx";
import { AiBadge } from "../ChatIdentity.tsx";
import { EMBEDDED, useChatConfig } from "../service.ts";
import { answer, MAX_HANDED_OVER, summarize } from "./assistance.ts";

/** What the model is to do with a conversation. */
export type Task = keyof typeof TASKS;

const LAST = `the last ${MAX_HANDED_OVER} messages`;

const TASKS = {
  summarize: { title: "Summarize", effect: "Only you see the summary.", handed: LAST, field: undefined },
  answer: {
    title: "Ask the AI here",
    effect: "Everybody here sees your question and its answer.",
    handed: LAST,
    field: "Your question",
  },
  translate: {
    title: "Translate",
    effect: "Only you see the translations, and the originals stay.",
    handed: "each message of the others that you see here, until you stop,",
    field: "Language",
  },
};

/** No model reads an encrypted conversation unless the user agrees here. */
export function HandOverDialog({
  conversation,
  task,
  onClose,
}: {
  conversation: string;
  task: Task;
  onClose: () => void;
}): ReactNode {
  const { title, effect, handed, field } = TASKS[task];
  const [typed, setTyped] = useState(task === "translate" ? getOwnLanguage : "");
  const [streamed, setStreamed] = useState("");
  const lacksProvider = useChatConfig().data?.model === EMBEDDED && task !== "answer";
  const needsProvider = `The embedded model cannot ${task}. That needs a provider: ask your operator for an AI budget.`;

  async function run(): Promise<void> {
    // The text must not leave for nothing.
    if (lacksProvider) throw new Error("Nothing was handed over.");
    if (field && !typed.trim()) throw new Error(`${field} is empty.`);
    if (task === "summarize") await summarize(conversation, setStreamed);
    else if (task === "answer") await answer(conversation, typed.trim(), setStreamed);
    else await updateConversation(getMessageDevice(), conversation, { language: typed.trim() });
  }

  return (
    <ConfirmDialog
      title={title}
      description={effect}
      confirmLabel="Hand over"
      confirmVariant="default"
      onConfirm={run}
      onClose={onClose}
    >
      <Alert variant="warning">
        {lacksProvider
          ? needsProvider
          : `This hands ${handed} to your operator and its AI provider, unencrypted. The others are not asked.`}
      </Alert>
      {field && !lacksProvider && (
        <Field label={field}>
          <Input value={typed} onChange={(event) => setTyped(event.target.value)} />
        </Field>
      )}
      {streamed && (
        <div dir="auto" className="overflow-hidden rounded-xl bg-muted p-3 whitespace-pre-wrap">
          <AiBadge /> {neutralizeBidi(streamed)}
        </div>
      )}
    </ConfirmDialog>
  );
}

function getOwnLanguage(): string {
  return new Intl.DisplayNames("en", { type: "language" }).of(new Intl.Locale(navigator.language).language) ?? "";
}

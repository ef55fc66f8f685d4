import { MAX_POLL_OPTIONS } from "@vivim/client/internal/messages/events/rules.ts";
import { sendMessage } from "@vivim/client/internal/messages/operations.ts";
import { type ReactNode, useState } from "react";
import { getMessageDevice } from "../messages/device.ts";
import { clock } from "../node/clock.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { Select } from "../ui/select.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { toast } from "../ui/toast.tsx";
import { ConversationField } from "./ConversationField.tsx";

const HOUR_MS = 3_600_000;
const DURATIONS = { "1 hour": HOUR_MS, "1 day": 24 * HOUR_MS, "1 week": 168 * HOUR_MS };

/** Without a conversation, the user chooses one. */
type Props = { conversation?: string; initial?: { question: string; options: string[] }; onClose: () => void };

/** Asks for a poll's question and options, and sends it. */
export function PollDialog({ conversation, initial, onClose }: Props): ReactNode {
  const [target, setTarget] = useState(conversation ?? "");
  const [question, setQuestion] = useState(initial?.question ?? "");
  const [lines, setLines] = useState(initial?.options.join("\n") ?? "");
  const [durationMs, setDuration] = useState(DURATIONS["1 day"]);

  async function send(): Promise<void> {
    if (!target) throw new Error("Choose a conversation.");
    const options = lines
      .split("\n")
      .map((line) => line.trim())
      .filter(Boolean);
    const closesMs = BigInt(clock.toNodeTime(Date.now()) + durationMs);
    await sendMessage(getMessageDevice(), target, { content: { text: question.trim() }, poll: { options, closesMs } });
    if (!conversation) toast("The poll is sent.");
  }

  return (
    <ConfirmDialog
      title="Start a poll"
      description="Each person has one vote, which the others see."
      confirmLabel="Start poll"
      confirmVariant="default"
      onConfirm={send}
      onClose={onClose}
    >
      {!conversation && <ConversationField value={target} onChange={setTarget} />}
      <Field label="Question">
        <Input value={question} onChange={(event) => setQuestion(event.target.value)} />
      </Field>
      <Field label="Options" hint={`One on each line, 2 to ${MAX_POLL_OPTIONS}.`}>
        <Textarea value={lines} onChange={(event) => setLines(event.target.value)} />
      </Field>
      <Field label="Open for">
        <Select value={durationMs} onChange={(event) => setDuration(Number(event.target.value))}>
          {Object.entries(DURATIONS).map(([label, value]) => (
            <option key={label} value={value}>
              {label}
            </option>
          ))}
        </Select>
      </Field>
    </ConfirmDialog>
  );
}

import { type ReactNode, useState } from "react";
import { CircleRole } from "../gen/vivim/v1/circle_pb.js";
import { findCircle } from "../messages/events/conversation.ts";
import { MAX_POLL_OPTIONS } from "../messages/events/rules.ts";
import type { Conversation } from "../messages/history.ts";
import { sendMessage } from "../messages/operations.ts";
import { toNodeTime } from "../node/clock.ts";
import { useProfile } from "../people/queries.ts";
import { formatPerson } from "../text/plain.ts";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { Select } from "../ui/select.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { toast } from "../ui/toast.tsx";
import { formatCircle } from "./ChatIdentity.tsx";
import { useConversations } from "./queries.ts";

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
  const targets = useConversations().data?.filter(({ role, isRequest }) => role >= CircleRole.MEMBER && !isRequest);

  async function send(): Promise<void> {
    if (!target) throw new Error("Choose a conversation.");
    const options = lines
      .split("\n")
      .map((line) => line.trim())
      .filter(Boolean);
    const closesMs = BigInt(toNodeTime(Date.now()) + durationMs);
    await sendMessage(target, { content: { text: question.trim() }, poll: { options, closesMs } });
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
      {!conversation && (
        <Field label="Conversation">
          <Select value={target} onChange={(event) => setTarget(event.target.value)}>
            <option value="">Choose one</option>
            {targets?.map((one) => (
              <ConversationOption key={one.id} conversation={one} />
            ))}
          </Select>
        </Field>
      )}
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

function ConversationOption({ conversation: { id, roster } }: { conversation: Conversation }): ReactNode {
  const name = useProfile(id).data?.name ?? "";
  return (
    <option value={id}>{findCircle(id) ? `Circle ${formatCircle(roster)}` : formatPerson({ did: id, name })}</option>
  );
}

// Sends a tool's call and its result to a conversation: docs/spec/messages.md#polls-and-sharing.
import { sendMessage } from "@vivim/client/internal/messages/operations.ts";
import { ChatToolState } from "@vivim/client/protos/chat_pb.js";
import { MessageType } from "@vivim/client/protos/message_pb.js";
import { Share2 } from "lucide-react";
import { type ReactNode, useState } from "react";
import { getMessageDevice } from "../../messages/device.ts";
import { neutralizeBidi } from "../../text/plain.ts";
import { Button } from "../../ui/button.tsx";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { Field } from "../../ui/field.tsx";
import { Textarea } from "../../ui/textarea.tsx";
import { toast } from "../../ui/toast.tsx";
import { ConversationField } from "../ConversationField.tsx";
import type { PlacedCall } from "./approval.ts";

/** Offers to share a call, once it has a result. */
export function ShareCallButton({ placed }: { placed: PlacedCall }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  if (placed.call.state !== ChatToolState.DONE && placed.call.state !== ChatToolState.FAILED) return null;
  return (
    <>
      <Button variant="ghost" size="sm" className="self-end" onClick={() => setOpen(true)}>
        <Share2 />
        Share this call
      </Button>
      {isOpen && <ShareCallDialog placed={placed} onClose={() => setOpen(false)} />}
    </>
  );
}

function ShareCallDialog({ placed: { call, model }, onClose }: { placed: PlacedCall; onClose: () => void }): ReactNode {
  const [target, setTarget] = useState("");
  const input = toJson(call.approval?.arguments ?? call.arguments);
  const result = call.state === ChatToolState.FAILED ? JSON.stringify({ error: call.result }) : toJson(call.result);

  async function share(): Promise<void> {
    if (!target) throw new Error("Choose a conversation.");
    const callId = crypto.randomUUID().replaceAll("-", "");
    const send = (type: MessageType, json: string) =>
      sendMessage(getMessageDevice(), target, {
        type,
        content: { ai: model || "assistant", tool: { callId, name: call.name, json } },
      });
    await send(MessageType.TOOL_CALL, input);
    await send(MessageType.TOOL_RESULT, result);
    toast("The call is shared.");
  }

  return (
    <ConfirmDialog
      title="Share this call"
      description="The members get its arguments and its result, encrypted. Nothing runs again."
      confirmLabel="Share"
      confirmVariant="default"
      onConfirm={share}
      onClose={onClose}
    >
      <ConversationField value={target} onChange={setTarget} />
      <Field label="What they get">
        <Textarea readOnly className="max-h-48 font-mono text-xs" value={neutralizeBidi(`${input}\n\n${result}`)} />
      </Field>
    </ConfirmDialog>
  );
}

/** Quotes a text that is no JSON, such as an act's outcome. */
function toJson(text: string): string {
  try {
    JSON.parse(text);
    return text;
  } catch {
    return JSON.stringify(text);
  }
}

import { type ReactNode, useState } from "react";
import { requestSync } from "../../sync/background.ts";
import { setTimer } from "../../sync/chats.ts";
import { formatDuration } from "../../text/format.ts";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";
import { Field } from "../../ui/field.tsx";
import { Select } from "../../ui/select.tsx";

const TIMERS_S = [0, 300, 3_600, 8 * 3_600, 86_400, 7 * 86_400, 28 * 86_400];

type Props = { id: string; timerS: number; onClose: () => void };

/** Asks after what time the user's messages in a chat expire. */
export function TimerDialog({ id, timerS, onClose }: Props): ReactNode {
  // It follows the user's other devices until they choose here.
  const [chosen = timerS, setChosen] = useState<number>();

  async function save(): Promise<void> {
    await setTimer(id, chosen);
    void requestSync();
  }

  return (
    <ConfirmDialog
      title="Disappearing messages"
      description="Your new messages in this chat expire for everybody, read or not. The time runs from when you write them. The others choose for their own messages, and can keep a copy of yours."
      confirmLabel="Save"
      confirmVariant="default"
      onConfirm={save}
      onClose={onClose}
    >
      <Field label="Expire after">
        <Select value={chosen} onChange={(event) => setChosen(Number(event.target.value))}>
          {[...new Set([...TIMERS_S, timerS])].map((seconds) => (
            <option key={seconds} value={seconds}>
              {seconds ? formatDuration(seconds) : "Off"}
            </option>
          ))}
        </Select>
      </Field>
    </ConfirmDialog>
  );
}

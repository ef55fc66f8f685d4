import { useMutation } from "@tanstack/react-query";
import { Check, Download } from "lucide-react";
import { type ReactNode, type SubmitEvent, useState } from "react";
import type { Joining } from "../device/database.ts";
import { isEndOfCode } from "../protocol/recovery.ts";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { saveFile } from "../ui/save-file.ts";
import { Screen } from "../ui/screen.tsx";
import { abandonAccount, registerAccount } from "./joining.ts";

/** `isResumed` says that an earlier visit has made the code. */
type Props = { account: Joining; isResumed: boolean; onBack: () => void };

const FILE_NAME = "vivim-recovery-code.txt";
const MISMATCH = "This is not how your code ends. Untick the box to see the code again.";

/** Shows the recovery code, and registers the account once the user has downloaded it or typed its end back. */
export function RecoveryCodeStep({ account, isResumed, onBack }: Props): ReactNode {
  const { recoveryCode } = account;
  const [isDownloaded, setDownloaded] = useState(false);
  const [isTicked, setTicked] = useState(false);
  const [typed, setTyped] = useState("");
  const [isWrong, setWrong] = useState(false);
  const register = useMutation({ mutationFn: () => registerAccount(account) });
  const isChecking = isTicked && !isDownloaded;

  function download(): void {
    // `vivim id recover --recovery` reads this file. A data: URL would show in the download history.
    saveFile(new Blob([`${recoveryCode}\n`], { type: "text/plain" }), FILE_NAME);
    setDownloaded(true);
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (isDownloaded || isEndOfCode(typed, recoveryCode)) register.mutate();
    else setWrong(true);
  }

  return (
    <Screen
      step="Step 2 of 2"
      title="Save your recovery code"
      description="If you lose this browser or clear its data, only this code gets your account back."
    >
      {isResumed && <Resumed name={account.name} />}
      {/* The answer has to come from the saved copy. The code keeps its room, so that nothing jumps. */}
      <div className="grid grid-cols-1 *:col-start-1 *:row-start-1">
        <div className={isChecking ? "invisible" : undefined}>
          <Copyable
            label="Recovery code"
            value={recoveryCode}
            className="mx-auto w-[20.5ch] py-3 text-lg leading-8 font-semibold break-all"
          />
        </div>
        {isChecking && (
          <p className="grid place-items-center rounded-xl bg-muted p-6 text-center text-balance">
            The code is hidden while you check your copy.
          </p>
        )}
      </div>
      <Button variant="outline" onClick={download}>
        {isDownloaded ? <Check /> : <Download />}
        Download as a file
      </Button>
      <Alert variant="warning">
        {isDownloaded && `Make sure that ${FILE_NAME} is in your downloads, and keep a copy off this device. `}
        Once your account exists, you will not see this code again. Anybody who has it can take over your account, so
        keep it in a password manager or on paper.
      </Alert>
      <form onSubmit={submit} className="grid gap-5">
        <label className="flex items-center gap-3 font-medium">
          <input
            type="checkbox"
            required
            className="size-5 accent-primary"
            checked={isTicked}
            onChange={({ target }) => setTicked(target.checked)}
          />
          I have saved my recovery code
        </label>
        {isChecking && (
          <Field
            label="End of your saved code"
            hint="Type its last 8 characters, or paste all of it."
            error={isWrong ? MISMATCH : undefined}
          >
            <Input
              autoFocus
              autoCorrect="off"
              autoCapitalize="characters"
              spellCheck={false}
              className="font-mono"
              value={typed}
              onChange={({ target }) => {
                setTyped(target.value);
                setWrong(false);
              }}
            />
          </Field>
        )}
        <ErrorAlert error={register.error} />
        <div className="flex gap-3">
          <Button variant="secondary" size="lg" onClick={onBack}>
            Back
          </Button>
          <Button type="submit" size="lg" className="grow" disabled={register.isPending}>
            Create account
          </Button>
        </div>
      </form>
    </Screen>
  );
}

/** On a shared computer, whoever has begun may know the code. */
function Resumed({ name }: { name: string }): ReactNode {
  const [isAsking, setAsking] = useState(false);
  return (
    <Alert className="wrap-anywhere">
      You are joining as <bdi className="font-semibold">{name}</bdi>, with the same code as before. Not you?{" "}
      <button type="button" className="link font-semibold" onClick={() => setAsking(true)}>
        Start over
      </button>
      {isAsking && (
        <ConfirmDialog
          title="Start over?"
          description="You get another recovery code. A copy of this one will be of no use."
          confirmLabel="Start over"
          onConfirm={abandonAccount}
          onClose={() => setAsking(false)}
        />
      )}
    </Alert>
  );
}

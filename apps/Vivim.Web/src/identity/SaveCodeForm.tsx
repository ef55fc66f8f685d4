import { isEndOfCode } from "@vivim/client/internal/protocol/recovery.ts";
import { Check, Download } from "lucide-react";
import { type ReactNode, type SubmitEvent, useState } from "react";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { saveFile } from "../ui/save-file.ts";

type Props = {
  code: string;
  fileName?: string;
  onSubmit: () => void;
  /** The form's buttons. */
  children: ReactNode;
};

const FILE_NAME = "vivim-recovery-code.txt";
const HINT = "Type its last 8 characters, or paste all of it.";
const MISMATCH = "This is not how your code ends. Untick the box to see the code again.";

/** Shows a recovery code, and checks that the user has a copy: a download, or its end typed back. */
export function SaveCodeForm({ code, fileName = FILE_NAME, onSubmit, children }: Props): ReactNode {
  const [isDownloaded, setDownloaded] = useState(false);
  const [isTicked, setTicked] = useState(false);
  const [typed, setTyped] = useState("");
  const [isWrong, setWrong] = useState(false);
  const isChecking = isTicked && !isDownloaded;

  function download(): void {
    // `vivim id recover --recovery` reads this file. A data: URL would show in the download history.
    saveFile(new Blob([`${code}\n`], { type: "text/plain" }), fileName);
    setDownloaded(true);
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (isDownloaded || isEndOfCode(typed, code)) onSubmit();
    else setWrong(true);
  }

  return (
    <>
      {/* The answer has to come from the saved copy. The code keeps its room, so that nothing jumps. */}
      <div className="grid grid-cols-1 *:col-start-1 *:row-start-1">
        <div className={isChecking ? "invisible" : undefined}>
          <Copyable
            label="Recovery code"
            value={code}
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
        {isDownloaded && `Make sure that ${fileName} is in your downloads, and keep a copy off this device. `}
        Once you have downloaded or checked this code, you will not see it again. Anybody who has it can take over your
        account, so keep it in a password manager or on paper.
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
          <Field label="End of your saved code" hint={HINT} error={isWrong ? MISMATCH : undefined}>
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
        {children}
      </form>
    </>
  );
}

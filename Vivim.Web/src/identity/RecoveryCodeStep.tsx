import { useMutation } from "@tanstack/react-query";
import { Download } from "lucide-react";
import type { ReactNode, SubmitEvent } from "react";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { saveFile } from "../ui/save-file.ts";
import { Screen } from "../ui/screen.tsx";
import { type NewAccount, registerAccount } from "./account.ts";

type Props = { account: NewAccount; name: string; onBack: () => void };

/** Shows the recovery code, and registers the account once the user has saved it. */
export function RecoveryCodeStep({ account, name, onBack }: Props): ReactNode {
  const register = useMutation({ mutationFn: () => registerAccount(account, name) });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    register.mutate();
  }

  return (
    <Screen
      step="Step 2 of 2"
      title="Save your recovery code"
      description="If you lose this browser or clear its data, only this code gets your account back."
    >
      <Copyable
        label="Recovery code"
        value={account.recoveryCode}
        className="mx-auto w-[20.5ch] py-3 text-lg leading-8 font-semibold break-all"
      />
      <Button variant="outline" onClick={() => downloadCode(account.recoveryCode)}>
        <Download />
        Download as a file
      </Button>
      <Alert variant="warning">
        You will not see this code again. Anybody who has it can take over your account, so keep it in a password
        manager or on paper.
      </Alert>
      <form onSubmit={submit} className="grid gap-5">
        <label className="flex items-center gap-3 font-medium">
          <input type="checkbox" required className="size-5 accent-primary" />I have saved my recovery code
        </label>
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

/** Saves the file that `vivim id recover --recovery` reads. A data: URL would show in the download history. */
function downloadCode(code: string): void {
  saveFile(new Blob([`${code}\n`], { type: "text/plain" }), "vivim-recovery-code.txt");
}

import { useMutation } from "@tanstack/react-query";
import { type ReactNode, type SubmitEvent, useState } from "react";
import { Link } from "wouter";
import { describeDelay, describeError } from "../node/errors.ts";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Screen, Waiting } from "../ui/screen.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { listRemovedDevices, recoverAccount } from "./account.ts";

/** Signs in with the recovery code. */
export function Recover(): ReactNode {
  const [code, setCode] = useState("");
  const [delay, setDelay] = useState("");
  const [progress, setProgress] = useState("");
  const recover = useMutation({
    mutationFn: () =>
      recoverAccount(code, {
        onRetry: (error) => setDelay(describeDelay(error)),
        onProgress(text) {
          setDelay("");
          setProgress(text);
        },
      }),
    onSettled() {
      setDelay("");
      setProgress("");
    },
  });

  const removed = useMutation({
    mutationFn: () => listRemovedDevices(code),
    onSuccess(names) {
      if (names.length === 0) recover.mutate();
    },
  });
  const error = removed.error ?? recover.error;

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    recover.reset();
    removed.mutate();
  }

  return (
    <Screen
      title="Recover your account"
      description="The code does not leave this browser, and it stays valid afterwards."
    >
      <form onSubmit={submit} className="grid gap-5">
        <Field
          label="Recovery code"
          hint="Case, spaces and hyphens do not matter."
          error={error ? describeError(error) : undefined}
        >
          <Textarea
            autoFocus
            required
            autoComplete="off"
            autoCorrect="off"
            autoCapitalize="characters"
            spellCheck={false}
            className="font-mono"
            value={code}
            onChange={(event) => setCode(event.target.value)}
          />
        </Field>
        <Alert variant="warning">
          <strong>This signs out all your other devices.</strong> It replaces your signing key, also one that the
          command line holds. What they have not sent yet is lost. To keep them,{" "}
          <Link href="/sign-in/approval" className="link">
            sign in by approval
          </Link>
          .
        </Alert>
        <div className="flex gap-3">
          <Button asChild variant="secondary" size="lg">
            <Link href="/sign-in">Back</Link>
          </Button>
          <Button type="submit" size="lg" className="grow" disabled={removed.isPending || recover.isPending}>
            Recover account
          </Button>
        </div>
      </form>
      {removed.data && removed.data.length > 0 && (
        <ConfirmDialog
          title="Sign out your other devices?"
          description="The device with your signing key loses access, and so do these devices and AI clients. You have to approve each of them again."
          confirmLabel="Sign them out"
          onConfirm={async () => recover.mutate()}
          onClose={removed.reset}
        >
          <ul className="list-inside list-disc font-semibold">
            {removed.data.map((name, index) => (
              <li key={index}>{name}</li>
            ))}
          </ul>
        </ConfirmDialog>
      )}
      {recover.isPending && <Waiting>{delay ? `${delay} Retrying…` : "Replacing your key…"}</Waiting>}
      {progress && <p className="text-sm text-muted-foreground tabular-nums">Keep this page open: {progress}</p>}
    </Screen>
  );
}

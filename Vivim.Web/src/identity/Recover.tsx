import { useMutation } from "@tanstack/react-query";
import { type ReactNode, type SubmitEvent, useState } from "react";
import { Link } from "wouter";
import { describeDelay, describeError } from "../node/errors.ts";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Field } from "../ui/field.tsx";
import { Screen, Waiting } from "../ui/screen.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { recoverAccount } from "./account.ts";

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

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    recover.mutate();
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
          error={recover.error ? describeError(recover.error) : undefined}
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
          command line holds. To keep them,{" "}
          <Link href="/sign-in/approval" className="link">
            sign in by approval
          </Link>
          .
        </Alert>
        <div className="flex gap-3">
          <Button asChild variant="secondary" size="lg">
            <Link href="/sign-in">Back</Link>
          </Button>
          <Button type="submit" size="lg" className="grow" disabled={recover.isPending}>
            Recover account
          </Button>
        </div>
      </form>
      {recover.isPending && <Waiting>{delay ? `${delay} Retrying…` : "Replacing your key…"}</Waiting>}
      {progress && <p className="text-sm text-muted-foreground tabular-nums">Keep this page open: {progress}</p>}
    </Screen>
  );
}

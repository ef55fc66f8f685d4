import { type ReactNode, type SubmitEvent, useState } from "react";
import { Link } from "wouter";
import { cleanName } from "../text/plain.ts";
import { Button } from "../ui/button.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { Screen } from "../ui/screen.tsx";
import { EvictionNotice } from "./EvictionNotice.tsx";
import { OperatorCard } from "./OperatorCard.tsx";

const MAX_NAME_LENGTH = 64;

type Props = { initialName: string; onContinue: (name: string) => void };

/** Asks for the new profile's name. */
export function NameStep({ initialName, onContinue }: Props): ReactNode {
  const [typed, setTyped] = useState(initialName);
  const [isSubmitted, setSubmitted] = useState(false);
  const name = cleanName(typed);
  const error = validateName(name);

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    setSubmitted(true);
    if (!error) onContinue(name);
  }

  return (
    <Screen
      step="Step 1 of 2"
      title="Create your account"
      description="You need no email and no password. Your account is a key that stays in this browser."
    >
      <EvictionNotice />
      <OperatorCard />
      <form onSubmit={submit} className="grid gap-5">
        <Field
          label="Your name"
          hint="People find you by this name. You can change it later."
          error={isSubmitted ? error : undefined}
        >
          <Input autoFocus autoComplete="nickname" value={typed} onChange={(event) => setTyped(event.target.value)} />
        </Field>
        <p className="text-sm text-muted-foreground">
          Whom you follow or answer, your reactions and the times of your public posts stay on a public chain for ever.
          Deleting your account erases your profile, texts and files, but not those.
        </p>
        <Button type="submit" size="lg">
          Continue
        </Button>
      </form>
      <p className="text-center text-muted-foreground">
        Already have an account?{" "}
        <Link href="/sign-in" className="link">
          Sign in
        </Link>
      </p>
    </Screen>
  );
}

function validateName(name: string): string | undefined {
  if (!name) return "Enter a name.";
  const { length } = [...name];
  if (length > MAX_NAME_LENGTH) return `A name has at most ${MAX_NAME_LENGTH} characters. This one has ${length}.`;
  return undefined;
}

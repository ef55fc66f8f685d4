import { X } from "lucide-react";
import { type ReactNode, type SubmitEvent, useState } from "react";
import { describeError } from "../node/errors.ts";
import { useAct } from "../ui/act.ts";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { toastError } from "../ui/toast.tsx";
import { muteWord, unmuteWord } from "./muted-words.ts";
import { useHiddenPeople } from "./preferences.ts";

/** Lists the user's muted words, and adds and removes them. */
export function MutedWords(): ReactNode {
  const words = useHiddenPeople().data?.words;
  const [typed, setTyped] = useState("");
  const add = useAct({
    mutationFn: muteWord,
    // The user may already be typing the next one.
    onSuccess: (_, sent) => setTyped((current) => (current === sent ? "" : current)),
  });
  const remove = useAct({ mutationFn: unmuteWord, getSubject: (word) => word, onError: toastError });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    add.mutate(typed);
  }

  return (
    <Card aria-label="Muted words">
      <CardTitle>Muted words</CardTitle>
      <CardDescription>
        Other people’s posts with one of these stay out of your feeds, notifications and searches. Only this node's
        operator can see the list.
      </CardDescription>
      <form onSubmit={submit} className="flex items-start gap-2">
        <div className="min-w-0 grow">
          <Field
            label="Word or phrase"
            hint="It matches whole words, whatever their case. Accents and signs count."
            error={add.error ? describeError(add.error) : undefined}
          >
            <Input
              dir="auto"
              autoComplete="off"
              autoCapitalize="none"
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
            />
          </Field>
        </div>
        <Button type="submit" variant="secondary" className="mt-7" disabled={add.isPending}>
          Add
        </Button>
      </form>
      {words?.length === 0 && <p className="text-sm">You have muted no words.</p>}
      <ul className="flex flex-wrap gap-2 empty:hidden">
        {words?.map((word) => (
          <li key={word} className="flex max-w-full items-center rounded-2xl bg-muted ps-3 text-sm">
            <bdi className="min-w-0 wrap-anywhere">{word}</bdi>
            <Button
              variant="ghost"
              size="icon"
              aria-label={`Unmute ${word}`}
              className="[&_svg]:size-4"
              onClick={() => remove.mutate(word)}
            >
              <X />
            </Button>
          </li>
        ))}
      </ul>
    </Card>
  );
}

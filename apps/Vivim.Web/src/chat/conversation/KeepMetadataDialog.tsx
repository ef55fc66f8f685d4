import { type ReactNode, useEffect, useRef, useState } from "react";
import { ConfirmDialog } from "../../ui/confirm-dialog.tsx";

/** Asks whether to send a file unchanged, with a sentence that says why it cannot be cleaned. */
export type AskToKeep = (problem: string) => Promise<boolean>;

type Question = { problem: string; answer: (isKept: boolean) => void };

const ADVICE = "It may reveal where and when it was made. To avoid that, convert it to JPEG, PNG, MP4 or MP3.";

/** Returns the function that asks, and the dialog to render. Questions wait their turn, and leaving the chat is a no. */
export function useKeepMetadataDialog(): [ask: AskToKeep, dialog: ReactNode] {
  const [questions, setQuestions] = useState<Question[]>([]);
  const refusedByLeaving = useRef(Promise.resolve(false));
  useEffect(() => {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    refusedByLeaving.current = promise;
    return () => resolve(false);
  }, []);

  function ask(problem: string): Promise<boolean> {
    const answered = new Promise<boolean>((answer) => setQuestions((all) => [...all, { problem, answer }]));
    return Promise.race([answered, refusedByLeaving.current]);
  }

  const [question] = questions;
  if (!question) return [ask, null];

  // The dialog also closes after a yes, and a promise keeps its first answer.
  const close = () => {
    question.answer(false);
    setQuestions((all) => all.filter((other) => other !== question));
  };
  return [
    ask,
    <ConfirmDialog
      key={question.problem}
      title="Send it with its metadata?"
      description={`${question.problem} ${ADVICE}`}
      confirmLabel="Send unchanged"
      onConfirm={async () => question.answer(true)}
      onClose={close}
    />,
  ];
}

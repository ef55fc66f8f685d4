import { Slot } from "radix-ui";
import { type ReactElement, type ReactNode, useId } from "react";

type Props = { label: string; hint?: ReactNode; error?: string; children: ReactElement };

/** Gives its one child, an Input or a Textarea, a label and a hint. An error replaces the hint. */
export function Field({ label, hint, error, children }: Props): ReactNode {
  const id = useId();
  const noteId = useId();
  return (
    <div className="grid grid-cols-1 gap-1.5">
      <label htmlFor={id} className="text-sm font-semibold">
        {label}
      </label>
      <Slot.Root id={id} aria-invalid={Boolean(error)} aria-describedby={error || hint ? noteId : undefined}>
        {children}
      </Slot.Root>
      {error && (
        <p id={noteId} role="alert" className="text-sm text-destructive">
          {error}
        </p>
      )}
      {!error && hint && (
        <p id={noteId} className="text-sm text-muted-foreground">
          {hint}
        </p>
      )}
    </div>
  );
}

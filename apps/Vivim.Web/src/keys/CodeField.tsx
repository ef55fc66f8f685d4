import type { ReactNode } from "react";
import { describeError } from "../node/errors.ts";
import { Field } from "../ui/field.tsx";
import { Textarea } from "../ui/textarea.tsx";

type Props = { label: string; value: string; error: unknown; onChange: (value: string) => void };

/** Takes a recovery code. */
export function CodeField({ label, value, error, onChange }: Props): ReactNode {
  return (
    <Field
      label={label}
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
        value={value}
        onChange={(event) => onChange(event.target.value)}
      />
    </Field>
  );
}

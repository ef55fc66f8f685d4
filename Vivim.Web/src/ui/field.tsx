import { clsx } from "clsx";
import { type ComponentProps, type ReactNode, useId } from "react";

const BOX = "min-h-11 w-full rounded-lg border border-input bg-background px-3 py-2 text-base";

type Labelled = { label: string; hint?: string };

function Field({ label, hint, children }: Labelled & { children: (ids: object) => ReactNode }) {
  const id = useId();
  return (
    <div className="grid min-w-0 grow gap-1">
      <label htmlFor={id} className="text-sm font-medium">{label}</label>
      {children({ id, "aria-describedby": hint && `${id}-hint` })}
      {hint && <p id={`${id}-hint`} className="text-sm text-muted-foreground">{hint}</p>}
    </div>
  );
}

export const Input = ({ label, hint, ...props }: Labelled & ComponentProps<"input">) => (
  <Field label={label} hint={hint}>{(ids) => <input dir="auto" autoComplete="off" className={BOX} {...ids} {...props} />}</Field>
);

export const Textarea = ({ label, hint, className, ...props }: Labelled & ComponentProps<"textarea">) => (
  <Field label={label} hint={hint}>{(ids) => <textarea dir="auto" className={clsx(BOX, className)} {...ids} {...props} />}</Field>
);

import { AutonomyLevel } from "@vivim/client/protos/agents_pb.js";
import { type ComponentProps, type ReactNode, type SubmitEvent, useState } from "react";
import { Depth } from "../outbox/Depth.tsx";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { DialogFooter } from "../ui/dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { Waiting } from "../ui/screen.tsx";
import { LEVELS, needsMessages, type Terms, TOOLS } from "./terms.ts";

type Props = {
  initialName?: string;
  isPending: boolean;
  /** Says what a pending form waits for, if that is not the chain. */
  progress?: ReactNode;
  error: unknown;
  onSubmit: (terms: Terms) => void;
  /** The buttons. */
  children: ReactNode;
};

const DEFAULT_LIFETIME_DAYS = 30;
const MAX_LIFETIME_DAYS = 366;

/** Asks for a grant's name, tools, level and lifetime. */
export function TermsForm({ initialName = "", isPending, progress, error, onSubmit, children }: Props): ReactNode {
  const [name, setName] = useState(initialName);
  const [tools, setTools] = useState<string[]>([]);
  const [level, setLevel] = useState(AutonomyLevel.ADVISORY);
  const [days, setDays] = useState(String(DEFAULT_LIFETIME_DAYS));
  const canAct = tools.length > 0;

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    onSubmit({ name, tools, level: canAct ? level : AutonomyLevel.ADVISORY, lifetimeDays: Number(days) });
  }

  function toggle(tool: string): void {
    setTools(tools.includes(tool) ? tools.filter((other) => other !== tool) : [...tools, tool]);
  }

  return (
    <form onSubmit={submit} className="grid grid-cols-1 gap-4">
      <fieldset disabled={isPending} className="grid min-w-0 grid-cols-1 gap-4">
        <Field label="Name" hint="Only you and your operator see it. Readers see that an AI has made a post.">
          <Input
            required
            pattern="[\w.\-]{1,32}"
            title="1 to 32 characters: A to Z, digits, hyphens, dots or underscores"
            placeholder="laptop"
            autoCapitalize="none"
            spellCheck={false}
            value={name}
            onChange={(event) => setName(event.target.value)}
          />
        </Field>
        <Choices legend="Tools" hint="With none of these, the grant is read-only.">
          {TOOLS.map(({ name: tool, effect }) => (
            <Choice key={tool} type="checkbox" checked={tools.includes(tool)} onChange={() => toggle(tool)}>
              {effect} <code className="text-xs text-muted-foreground">{tool}</code>
            </Choice>
          ))}
        </Choices>
        {needsMessages(tools) && (
          <Alert variant="warning">
            The client becomes a visible member of all your conversations. It reads none of them, but your operator
            holds its key, and could.
          </Alert>
        )}
        {canAct && (
          <Choices legend="Level" hint="At every level but manual, whoever has the token can approve in your place.">
            {LEVELS.map((one) => (
              <Choice
                key={one.level}
                type="radio"
                name="level"
                checked={level === one.level}
                onChange={() => setLevel(one.level)}
              >
                {one.name} <span className="block text-muted-foreground">{one.rule}</span>
              </Choice>
            ))}
          </Choices>
        )}
        <Field label="Lifetime in days">
          <Input
            required
            type="number"
            min={1}
            max={MAX_LIFETIME_DAYS}
            value={days}
            onChange={(event) => setDays(event.target.value)}
          />
        </Field>
      </fieldset>
      <Alert variant="warning">
        The grant adds a device to your account, and the node holds that device's key. Its operator could use the key in
        your name, at any level, until you revoke the grant.
      </Alert>
      <ErrorAlert error={error} />
      {isPending && (progress || <Waiting>Adding its device…</Waiting>)}
      {isPending && <Depth />}
      <DialogFooter>{children}</DialogFooter>
    </form>
  );
}

function Choices({ legend, hint, children }: { legend: string; hint: string; children: ReactNode }): ReactNode {
  return (
    <fieldset className="min-w-0 text-sm">
      <legend className="mb-1 font-semibold">{legend}</legend>
      {children}
      <p className="mt-1 text-muted-foreground">{hint}</p>
    </fieldset>
  );
}

function Choice({ children, ...props }: ComponentProps<"input">): ReactNode {
  return (
    <label className="flex cursor-pointer gap-3 py-1.5">
      <input className="mt-0.5 size-4 shrink-0 accent-primary" {...props} />
      <span>{children}</span>
    </label>
  );
}

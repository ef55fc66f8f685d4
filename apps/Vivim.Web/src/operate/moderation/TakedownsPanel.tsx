import { type Takedown, TargetKind } from "@vivim/client/protos/moderation_pb.js";
import { type ReactNode, useState } from "react";
import { Statement } from "../../moderation/Statement.tsx";
import { formatDateTime } from "../../text/format.ts";
import { cleanText, isBlank, neutralizeBidi } from "../../text/plain.ts";
import { Button } from "../../ui/button.tsx";
import { Field } from "../../ui/field.tsx";
import { Input } from "../../ui/input.tsx";
import { Panel, PanelNote } from "../Panel.tsx";
import { moderation } from "../clients.ts";
import { formatEnum } from "../format.ts";
import { usePoll } from "../queries.ts";
import { AddDialog, LiftDialog } from "./TakedownDialogs.tsx";

const POLL_INTERVAL_MS = 10_000;

/** The takedowns in force, and a form for one that nobody has reported here. */
export function TakedownsPanel(): ReactNode {
  const [before, setBefore] = useState(0n);
  const query = usePoll(`takedowns ${before}`, () => moderation.listTakedowns({ before }), POLL_INTERVAL_MS);
  return (
    <Panel title="Takedowns" description="What this operator no longer serves, newest first." isWide query={query}>
      {({ takedowns, next }) => (
        <>
          <NewTakedown />
          {takedowns.length === 0 && before === 0n && <PanelNote>Nothing is taken down.</PanelNote>}
          <ul className="space-y-3 empty:hidden">
            {takedowns.map((takedown) => (
              <Row key={takedown.id} takedown={takedown} />
            ))}
          </ul>
          {next !== before && (
            <Button variant="secondary" size="sm" onClick={() => setBefore(next)}>
              {next > 0 ? "Show older" : "Back to the newest"}
            </Button>
          )}
        </>
      )}
    </Panel>
  );
}

function NewTakedown(): ReactNode {
  const [typed, setTyped] = useState("");
  const [target, setTarget] = useState<string>();
  return (
    <>
      <form
        className="grid grid-cols-[1fr_auto] items-end gap-2"
        onSubmit={(event) => {
          event.preventDefault();
          setTarget(parseTarget(typed));
        }}
      >
        <Field label="A link to a post, a profile or a file">
          <Input value={typed} onChange={(event) => setTyped(event.target.value)} />
        </Field>
        <Button type="submit" variant="secondary" disabled={isBlank(typed)}>
          Take down
        </Button>
      </form>
      {target !== undefined && <AddDialog target={target} onClose={() => setTarget(undefined)} />}
    </>
  );
}

/** The last segment of a link, or a bare id. The node says if that is no target. */
function parseTarget(typed: string): string {
  const path = cleanText(typed).replace(/\/*([?#].*)?$/, "");
  return path.slice(path.lastIndexOf("/") + 1).replace(/%3a/gi, ":");
}

function Row({ takedown }: { takedown: Takedown }): ReactNode {
  const [isLifting, setLifting] = useState(false);
  return (
    <li className="space-y-2 rounded-xl border p-3 text-sm wrap-anywhere">
      <p className="font-semibold">
        {formatEnum(TargetKind[takedown.kind])} {takedown.target}
      </p>
      <Statement text={takedown.reason} />
      {takedown.log.map(({ action, by, atMs }, index) => (
        <p key={index} className="text-xs text-muted-foreground">
          {formatDateTime(atMs)}: {action} by {neutralizeBidi(by)}
        </p>
      ))}
      <Button variant="secondary" size="sm" onClick={() => setLifting(true)}>
        Lift
      </Button>
      {isLifting && <LiftDialog takedown={takedown} onClose={() => setLifting(false)} />}
    </li>
  );
}

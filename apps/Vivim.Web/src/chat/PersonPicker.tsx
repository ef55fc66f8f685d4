import { parseDid, parseDidKey, parseShortDid } from "@vivim/client/internal/protocol/did.ts";
import { type ReactNode, useState } from "react";
import { requireSession } from "../device/device.ts";
import { Avatar } from "../people/Avatar.tsx";
import { Name } from "../people/Name.tsx";
import { usePeopleSearch } from "../people/queries.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Field } from "../ui/field.tsx";
import { useDebounced } from "../ui/hooks.ts";
import { Input } from "../ui/input.tsx";

const DEBOUNCE_MS = 150;
const MAX_RESULTS = 6;

/** With `takesKeys`, a did:key can be picked too. */
type Props = { label: string; excluded: string[]; takesKeys?: boolean; onPick: (did: string) => void };

/** Finds another person by name or DID. */
export function PersonPicker({ label, excluded, takesKeys, onPick }: Props): ReactNode {
  const [typed, setTyped] = useState("");
  const query = useDebounced(typed.trim().replace(/^@/, ""), DEBOUNCE_MS);
  const key = takesKeys ? parseDidKey(typed) : undefined;
  const search = usePeopleSearch(query || undefined, MAX_RESULTS);
  const found = search.data?.filter(({ did }) => did !== requireSession().did && !excluded.includes(did));
  // Whoever has entered an id wants to see that it is the one found.
  const isById = Boolean(parseDid(query) ?? parseShortDid(query));

  function pick(did: string): void {
    setTyped("");
    onPick(did);
  }

  return (
    <div className="grid grid-cols-1 gap-1">
      <Field label={label}>
        <Input
          type="search"
          value={typed}
          onChange={(event) => setTyped(event.target.value)}
          // Enter must not submit the form around it.
          onKeyDown={(event) => event.key === "Enter" && event.preventDefault()}
        />
      </Field>
      <ErrorAlert error={search.error} />
      {key && (
        <button type="button" className="rounded-xl p-2 text-start hover:bg-muted" onClick={() => pick(key)}>
          <code className="text-xs wrap-anywhere">{key}</code>
        </button>
      )}
      {typed && !key && found?.length === 0 && <p className="p-2 text-sm text-muted-foreground">Nobody found.</p>}
      {typed &&
        found?.map(({ did }) => (
          <button
            key={did}
            type="button"
            className="flex items-center gap-3 rounded-xl p-2 hover:bg-muted"
            onClick={() => pick(did)}
          >
            <Avatar did={did} className="size-8" />
            <Name did={did} isStranger={isById} />
          </button>
        ))}
    </div>
  );
}

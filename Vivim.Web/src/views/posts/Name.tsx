import { profileOf } from "../../node/persons.ts";
import { useLoaded } from "../frame/hooks.ts";
import { excerpt, shortDid } from "./plain.ts";

const MAX_NAME_LENGTH = 40;

/** Anybody can choose any name, so the start of the DID always stands beside it. A long name gives way, and the DID does not. */
export function Name({ did }: { did: string }) {
  const loaded = useLoaded(async () => ({ did, ...(await profileOf(did)) }), [did]).value;
  const name = loaded?.did === did && loaded.name;
  return (
    <span className="inline-flex max-w-full items-baseline gap-2">
      {name && <bdi className="truncate font-semibold">{excerpt(name, MAX_NAME_LENGTH)}</bdi>}
      <bdi translate="no" className="shrink-0 rounded bg-muted px-1 font-mono text-xs text-muted-foreground">{shortDid(did)}</bdi>
    </span>
  );
}

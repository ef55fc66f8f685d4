// Anybody can take any name, so a short DID always stands beside it.
import type { ReactNode } from "react";
import { Link } from "wouter";
import { formatName, shortDid } from "../text/plain.ts";
import { cn } from "../ui/cn.ts";
import { useAppearance } from "./appearance.ts";

/** `name` is shown until the profile has loaded. */
type Props = { did: string; name?: string; isStacked?: boolean };

/** A name and a short DID. A long name is cut, so that it cannot push the DID out of sight. */
export function Name({ did, name, isStacked }: Props): ReactNode {
  const shown = useAppearance(did)?.name ?? name;
  return (
    <span className={cn("flex min-w-0", isStacked ? "flex-col items-start" : "items-baseline gap-1.5")}>
      <bdi className="max-w-full truncate font-semibold group-hover/name:underline">
        {shown === undefined ? "…" : formatName(shown)}
      </bdi>{" "}
      <span title={did} className="shrink-0 text-xs text-muted-foreground">
        {shortDid(did)}
      </span>
    </span>
  );
}

/** A name that leads to the profile. */
export function NameLink(props: Props): ReactNode {
  return (
    <Link href={`/profile/${props.did}`} className="group/name min-w-0">
      <Name {...props} />
    </Link>
  );
}

/** A link to a person within a text. */
export function Mention({ did }: { did: string }): ReactNode {
  const name = useAppearance(did)?.name;
  return (
    <Link href={`/profile/${did}`} dir="ltr" title={did} className="font-medium text-primary hover:underline">
      @
      {name && (
        <>
          <bdi>{formatName(name)}</bdi>{" "}
        </>
      )}
      <span className="rounded bg-accent px-1 text-xs font-normal">{shortDid(did)}</span>
    </Link>
  );
}

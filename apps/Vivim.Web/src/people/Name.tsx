import type { ReactNode } from "react";
import { Link } from "wouter";
import { formatName } from "../text/plain.ts";
import { cn } from "../ui/cn.ts";
import { useAppearance } from "./appearance.ts";
import { PersonId } from "./PersonId.tsx";

/** `name` and `isAgent` are shown until the profile has loaded. `isStranger` adds the id whatever the name. */
type Props = { did: string; name?: string; isAgent?: boolean; isStacked?: boolean; isStranger?: boolean };

/** A name, and an id if it needs one. The id moves to a line of its own before it would cut the name. */
export function Name({ did, name, isAgent, isStacked, isStranger }: Props): ReactNode {
  const shown = useAppearance(did)?.name ?? name;
  return (
    <span className={cn("flex min-w-0", isStacked ? "flex-col items-start" : "flex-wrap items-baseline gap-x-1.5")}>
      <bdi className="max-w-full truncate font-semibold group-hover/name:underline">
        {shown === undefined ? "…" : formatName(shown)}
      </bdi>
      <PersonId did={did} name={name} isAgent={isAgent} isStranger={isStranger} />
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
export function Mention({ did, isStranger }: Pick<Props, "did" | "isStranger">): ReactNode {
  const name = useAppearance(did)?.name;
  return (
    <Link href={`/profile/${did}`} dir="ltr" title={did} className="font-medium text-primary hover:underline">
      @<bdi>{name === undefined ? "…" : formatName(name)}</bdi>
      <PersonId did={did} isStranger={isStranger} className="rounded bg-accent px-1 text-primary" />
    </Link>
  );
}

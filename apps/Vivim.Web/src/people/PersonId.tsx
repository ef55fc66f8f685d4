import { BadgeCheck } from "lucide-react";
import type { ReactNode } from "react";
import { shortDid } from "../text/plain.ts";
import { cn } from "../ui/cn.ts";
import { AgentBadge } from "./AgentBadge.tsx";
import { useAppearance } from "./appearance.ts";
import { useIsAmbiguous } from "./known-names.ts";
import { useProfile } from "./queries.ts";
import { useVerifiedDomain } from "./trust.ts";

/** `name` and `isAgent` count until the profile has loaded. `isStranger` shows the id whatever the name, as for a request. */
type Props = { did: string; name?: string; isAgent?: boolean; isStranger?: boolean; className?: string };

/** What follows a name: the badge of an agent, and a verified domain or the short DID if the name could be confused. */
export function PersonId({ did, name, isAgent, isStranger, className }: Props): ReactNode {
  const appearance = useAppearance(did);
  const isAmbiguous = useIsAmbiguous(did, appearance?.name ?? name);
  // Only somebody who has taken the name of a deleted account needs telling apart.
  const isDeleted = useProfile(did).data?.isDeleted;
  return (
    <>
      {(appearance?.isAgent ?? isAgent) && <AgentBadge />}
      {(isStranger || isAmbiguous) && !isDeleted && <Id did={did} className={className} />}
    </>
  );
}

/** A domain stays in A-labels and is never cut, so that it cannot pass for another. */
function Id({ did, className }: Props): ReactNode {
  const domain = useVerifiedDomain(did);
  return (
    <>
      {" "}
      <bdi
        dir="ltr"
        title={did}
        translate="no"
        className={cn("text-xs font-normal! whitespace-normal wrap-anywhere text-muted-foreground", className)}
      >
        {domain && (
          <BadgeCheck role="img" aria-label="Verified domain" className="me-0.5 inline size-3.5 text-primary" />
        )}
        {domain ?? shortDid(did)}
      </bdi>
    </>
  );
}

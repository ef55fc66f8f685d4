import { BadgeCheck } from "lucide-react";
import type { ReactNode } from "react";
import { shortDid } from "../text/plain.ts";
import { cn } from "../ui/cn.ts";
import { useAppearance } from "./appearance.ts";
import { useIsAmbiguous } from "./known-names.ts";
import { useProfile } from "./queries.ts";
import { useVerifiedDomain } from "./trust.ts";

/** `name` counts until the profile has loaded. `isStranger` shows the id whatever the name, as for a request. */
type Props = { did: string; name?: string; isStranger?: boolean; className?: string };

/** What tells a person from others of that name, if the name alone does not: a verified domain, or the short DID. */
export function PersonId({ did, name, isStranger, className }: Props): ReactNode {
  const isAmbiguous = useIsAmbiguous(did, useAppearance(did)?.name ?? name);
  // Only somebody who has taken the name of a deleted account needs telling apart.
  const isDeleted = useProfile(did).data?.isDeleted;
  return (isStranger || isAmbiguous) && !isDeleted && <Id did={did} className={className} />;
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

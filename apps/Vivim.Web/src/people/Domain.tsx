import { DomainStatus } from "@vivim/client/protos/trust_pb.js";
import { BadgeCheck, Globe } from "lucide-react";
import { type ReactNode, useState } from "react";
import { getViewer } from "../device/device.ts";
import { Button } from "../ui/button.tsx";
import { DomainDialog } from "./DomainDialog.tsx";
import { useDomainClaim } from "./trust.ts";

const BUTTON_LABELS: Partial<Record<DomainStatus, string>> = {
  [DomainStatus.PENDING]: "Domain not verified yet",
  [DomainStatus.LAPSED]: "Domain has lapsed",
};

/** A person's domain, if it is verified. The user can also manage their own claim. */
export function Domain({ did }: { did: string }): ReactNode {
  const { data: claim } = useDomainClaim(did);
  const [isOpen, setOpen] = useState(false);
  const isOwn = did === getViewer();
  const isVerified = claim?.status === DomainStatus.VERIFIED;
  if (claim === undefined || (!isOwn && !isVerified)) return null;
  return (
    <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
      {isVerified && <VerifiedDomain domain={claim.domain} />}
      {isOwn && (
        <Button size="sm" variant="outline" aria-haspopup="dialog" onClick={() => setOpen(true)}>
          <Globe />
          {claim ? (BUTTON_LABELS[claim.status] ?? "Manage domain") : "Add a domain"}
        </Button>
      )}
      {isOpen && <DomainDialog claim={claim} onClose={() => setOpen(false)} />}
    </div>
  );
}

/** It stays in A-labels and is never cut, so that a look-alike or a long prefix cannot pass for another domain. */
export function VerifiedDomain({ domain }: { domain: string }): ReactNode {
  return (
    <p title="Validators have found this account in the domain's DNS." className="flex min-w-0 gap-1.5 text-sm">
      <BadgeCheck className="size-5 shrink-0 text-primary" />
      <span className="sr-only">Verified domain </span>
      <span dir="ltr" translate="no" className="min-w-0 font-mono font-semibold wrap-anywhere">
        {domain}
      </span>
    </p>
  );
}

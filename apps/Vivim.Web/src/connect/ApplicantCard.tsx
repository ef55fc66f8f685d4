import type { ReactNode } from "react";
import { Alert } from "../ui/alert.tsx";
import { type Applicant, isLocal } from "./request.ts";

/** Who asks for a grant. Any client can take any name, so the host that gets the code stands out. */
export function ApplicantCard({ applicant }: { applicant: Applicant }): ReactNode {
  const { name, redirectHost, documentHost } = applicant;
  return (
    <div role="group" aria-label="Client" className="grid grid-cols-1 gap-3">
      <dl className="grid grid-cols-[auto_minmax(0,1fr)] items-baseline gap-x-4 gap-y-1 rounded-xl bg-accent p-3 wrap-anywhere">
        <dt className="text-sm">Calls itself</dt>
        {/* Stacked accents must not cover the host. */}
        <dd className="overflow-hidden">
          <bdi>{name}</bdi>
        </dd>
        {documentHost && (
          <>
            <dt className="text-sm">Described by</dt>
            <dd translate="no">{documentHost}</dd>
          </>
        )}
        <dt className="text-sm">Access goes to</dt>
        <dd translate="no" className="text-lg font-bold">
          {redirectHost}
        </dd>
      </dl>
      <Alert variant="warning">
        {isLocal(applicant)
          ? "That is a program on this device, and any program can use that name. Go on only if you have just asked yours to connect."
          : "Nobody has checked the name. Go on only if you trust that host, and have just asked it to connect."}
      </Alert>
    </div>
  );
}

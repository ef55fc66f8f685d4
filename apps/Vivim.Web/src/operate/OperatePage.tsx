import { type ReactNode, useState } from "react";
import { RequireKeySupport } from "../identity/RequireKeySupport.tsx";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Screen, Waiting } from "../ui/screen.tsx";
import { Dashboard } from "./Dashboard.tsx";
import { useAdmission } from "./queries.ts";
import { listSections } from "./sections.ts";

/** /operate: the dashboard, for as long as an operator has admitted this browser. */
export default function OperatePage(): ReactNode {
  return (
    <RequireKeySupport>
      <AdmissionGate />
    </RequireKeySupport>
  );
}

function AdmissionGate(): ReactNode {
  const { data, error, isFetched } = useAdmission();
  const [wasAdmitted, setWasAdmitted] = useState(false);

  if (!isFetched) return null;
  if (data?.admission && listSections(data.admission.rights).length > 0) {
    if (!wasAdmitted) setWasAdmitted(true);
    return <Dashboard admission={data.admission} />;
  }
  return (
    <Screen
      title="Admit this browser"
      description="The dashboard shows the inside of the cluster, so an operator has to let you in."
    >
      {wasAdmitted && <Alert variant="warning">This browser’s admission has expired or was revoked.</Alert>}
      {data && (
        <>
          <p>Run this command where the operator’s key is, usually on the node’s machine.</p>
          <Copyable label="Command" value={`vivim operator admit ${data.code}`} className="text-xs" />
          <p className="text-sm text-muted-foreground">In a checkout, write ./vivim.</p>
          <p className="text-sm text-muted-foreground">
            Add <code>--for 1h</code> to choose how long the rights last,{" "}
            <code className="whitespace-nowrap">--oversee-agents</code> to approve and stop agents, or{" "}
            <code className="whitespace-nowrap">--read-only</code> to forbid restarts. The code is the fingerprint of a
            key that stays in this browser.
          </p>
          <p className="text-sm text-muted-foreground">
            For reports and takedowns, add <code className="whitespace-nowrap">--moderate</code>. A moderator who needs
            nothing else gets <code className="whitespace-nowrap">--moderate-only --for 90d</code>.
          </p>
          <Waiting>The dashboard opens as soon as you are admitted.</Waiting>
        </>
      )}
      <ErrorAlert error={error} />
      <a href="/status" className="link self-start">
        See the public status page
      </a>
    </Screen>
  );
}

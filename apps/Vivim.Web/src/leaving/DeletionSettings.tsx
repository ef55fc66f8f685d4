import { DELETION_RULES_VERSION } from "@vivim/client/internal/protocol/deletion.ts";
import { type ReactNode, useState } from "react";
import { RulesActivation, useRules } from "../app/RulesNotice.tsx";
import { RequireSigningKey } from "../identity/RequireSigningKey.tsx";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Skeleton } from "../ui/skeleton.tsx";
import { DeleteDialog } from "./DeleteDialog.tsx";

/** Offers to delete the account, or says why this browser cannot. */
export function DeletionSettings(): ReactNode {
  return (
    <Card aria-label="Delete account">
      <CardTitle>Delete account</CardTitle>
      <CardDescription>
        This hides your profile and posts at once, and erases them after 72 hours. Until then, your recovery code undoes
        it.
      </CardDescription>
      <Controls />
    </Card>
  );
}

function Controls(): ReactNode {
  const { data: status, error } = useRules(DELETION_RULES_VERSION);
  const [isOpen, setOpen] = useState(false);
  if (!status) return error ? <ErrorAlert error={error} /> : <Skeleton />;
  if (status.rulesVersion < DELETION_RULES_VERSION) {
    return (
      <Alert variant="warning">
        Deleting needs rules-version {DELETION_RULES_VERSION}. <RulesActivation status={status} />
      </Alert>
    );
  }
  return (
    <RequireSigningKey deed="do that">
      <Button variant="outline" className="self-start text-destructive" onClick={() => setOpen(true)}>
        Delete…
      </Button>
      {isOpen && <DeleteDialog onClose={() => setOpen(false)} />}
    </RequireSigningKey>
  );
}

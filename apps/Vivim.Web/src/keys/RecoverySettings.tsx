import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { discardChange, readChange } from "./change.ts";
import { NewCodeDialog } from "./NewCodeDialog.tsx";

/** Offers a new recovery code, and resumes one that is not in force yet. */
export function RecoverySettings(): ReactNode {
  const [dialog, setDialog] = useState<"new" | "discard">();
  const { data: change, refetch } = useQuery({
    queryKey: ["key-change"],
    queryFn: async () => (await readChange()) ?? null,
    gcTime: 0,
  });

  function close(): void {
    setDialog(undefined);
    void refetch();
  }

  return (
    <Card aria-label="Recovery">
      <CardTitle>Recovery</CardTitle>
      <CardDescription>
        Make a new recovery code if you have lost yours, or if somebody else may have seen it.
      </CardDescription>
      {change?.newCode && (
        <Alert variant="warning">Your new code is not in force yet. It stays the same when you continue.</Alert>
      )}
      <div className="flex flex-wrap gap-2">
        <Button variant="secondary" onClick={() => setDialog("new")}>
          {change?.newCode ? "Continue with the new code" : "Make a new recovery code"}
        </Button>
        {change?.newCode && !change.isSent && (
          <Button variant="ghost" onClick={() => setDialog("discard")}>
            Discard it
          </Button>
        )}
      </div>
      {dialog === "new" && <NewCodeDialog onClose={close} />}
      {dialog === "discard" && (
        <ConfirmDialog
          title="Discard the new code?"
          description="Your present code stays in force. A copy of the new one will be of no use."
          confirmLabel="Discard"
          onConfirm={discardChange}
          onClose={close}
        />
      )}
    </Card>
  );
}

import { useQuery } from "@tanstack/react-query";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import type { ReactNode } from "react";
import { loadMessageDevice } from "../messages/summary.ts";
import { describeError } from "../node/errors.ts";
import { Alert } from "../ui/alert.tsx";
import type { Watch } from "./alarms.ts";

type Props = { outcome: Required<Watch>["outcome"]; onDismiss: () => void };

const TEXTS = {
  "new-code": "Your new recovery code is in force.",
  "new-key":
    "The account is yours again, and your recovery code stays valid. What a thief has posted, followed or paid stays, so check that and your mutes.",
};

/** Says what this browser's key operation has done, once the archive opens with the new keys. */
export function OutcomeNotice({ outcome, onDismiss }: Props): ReactNode {
  const { isPending, error } = useQuery({
    queryKey: ["archive-handover"],
    async queryFn() {
      const { accessArchive } = await import("@vivim/client/internal/messages/operations.ts").catch(throwLoadError);
      await accessArchive(await loadMessageDevice(), true);
      return null;
    },
    staleTime: "static",
  });
  if (isPending)
    return <Alert className="m-3">Handing your messages over to your new keys. Keep this page open.</Alert>;
  return (
    <Alert variant={error ? "warning" : "default"} className="m-3">
      {TEXTS[outcome]} Approve your other devices again in Settings.{" "}
      {error &&
        outcome === "new-code" &&
        `Keep the old code, since your messages are not handed over yet. ${describeError(error)} `}
      <button type="button" className="link font-semibold" onClick={onDismiss}>
        Dismiss
      </button>
    </Alert>
  );
}

import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { eraseDevice } from "../device/device.ts";
import { throwLoadError } from "../node/errors.ts";
import { Alert } from "../ui/alert.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";

type Props = { title: string; description: string; confirmLabel: string; onClose: () => void };

/** Asks before the key and all data of this browser are deleted, and counts what exists nowhere else. */
export function EraseDialog(props: Props): ReactNode {
  const { data: unsent = [], isError } = useQuery({
    queryKey: ["unsent"],
    queryFn: async () => (await import("./unsent.ts").catch(throwLoadError)).listUnsent(),
    gcTime: 0,
    retry: false,
  });
  return (
    <ConfirmDialog {...props} onConfirm={eraseDevice}>
      {isError && <Alert variant="warning">Whatever this browser has not sent yet will be lost.</Alert>}
      {unsent.length > 0 && (
        <Alert variant="warning">
          <strong>These exist only here, and will be lost:</strong>
          <ul className="list-inside list-disc">
            {unsent.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ul>
        </Alert>
      )}
    </ConfirmDialog>
  );
}

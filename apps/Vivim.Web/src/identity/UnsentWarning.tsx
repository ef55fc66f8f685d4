import { useQuery } from "@tanstack/react-query";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import type { ReactNode } from "react";
import { Alert } from "../ui/alert.tsx";

/** Counts what exists only in this browser, before that is erased. */
export function UnsentWarning(): ReactNode {
  const { data: unsent = [], isError } = useQuery({
    queryKey: ["unsent"],
    queryFn: async () => (await import("./unsent.ts").catch(throwLoadError)).listUnsent(),
    gcTime: 0,
    retry: false,
  });
  if (isError) return <Alert variant="warning">Whatever this browser has not sent yet will be lost.</Alert>;
  if (unsent.length === 0) return null;
  return (
    <Alert variant="warning">
      <strong>These exist only here, and will be lost:</strong>
      <ul className="list-inside list-disc">
        {unsent.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </Alert>
  );
}

import type { ReactNode } from "react";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Skeleton } from "../ui/skeleton.tsx";
import { useAccess } from "./access.ts";

/** Shows its children if this browser holds the signing key. `deed` completes "Only your signing key can". */
export function RequireSigningKey({ deed, children }: { deed: string; children: ReactNode }): ReactNode {
  const { data: access, error } = useAccess();
  if (!access) return error ? <ErrorAlert error={error} /> : <Skeleton />;
  if (access.role === "signing-key") return children;
  return (
    <Alert>
      Only your signing key can {deed}, and this browser does not hold it. Use the browser that created or recovered
      your account, or the command line if it holds that key.
    </Alert>
  );
}

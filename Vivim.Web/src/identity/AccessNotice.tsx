import type { ReactNode } from "react";
import { Link } from "wouter";
import { Alert } from "../ui/alert.tsx";
import { useAccess } from "./access.ts";

/** Tells a signed-in user when this browser's key no longer signs for the account. */
export function AccessNotice(): ReactNode {
  const access = useAccess();
  if (access.data?.role !== "none") return null;
  return (
    <Alert variant="warning" className="m-3">
      This browser has lost access to your account.{" "}
      <Link href="/sign-in" className="link font-semibold">
        Sign in again
      </Link>
    </Alert>
  );
}

import type { ReactNode } from "react";
import { Link } from "wouter";
import { pluralize } from "../text/format.ts";
import { Alert } from "../ui/alert.tsx";
import { useOwnLabels } from "./labels.ts";

/** Leads to the labels on the user's posts and profile, if there are any. */
export function LabelsLink(): ReactNode {
  const count = useOwnLabels().data?.length;
  if (!count) return null;
  return (
    <Alert className="rounded-none">
      Your posts and profile have {pluralize(count, "label")}.{" "}
      <Link href="/notifications/labels" className="link">
        See why, or appeal
      </Link>
    </Alert>
  );
}

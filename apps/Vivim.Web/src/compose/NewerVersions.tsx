import type { ReactNode } from "react";
import { neutralizeBidi } from "../text/plain.ts";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import type { Conflict } from "./useRevision.ts";

/** Shows what has been saved elsewhere since the user began to type, and asks which version to keep. */
export function NewerVersions({ conflicts }: { conflicts: Conflict[] }): ReactNode {
  return conflicts.map(({ label, newer, keepOwn, takeNewer }) => (
    <Alert key={label} variant="warning" aria-label={`Newer ${label}`}>
      <p className="font-semibold">
        The {label}{" "}
        {newer ? "has been changed elsewhere since you began, to:" : "has been removed elsewhere since you began."}
      </p>
      {newer && (
        <p dir="auto" tabIndex={0} className="mt-2 max-h-32 overflow-y-auto whitespace-pre-wrap wrap-anywhere">
          {neutralizeBidi(newer)}
        </p>
      )}
      <div className="mt-2 flex flex-wrap gap-2">
        <Button variant="secondary" size="sm" onClick={takeNewer}>
          Drop my version
        </Button>
        <Button variant="secondary" size="sm" onClick={keepOwn}>
          Keep my version
        </Button>
      </div>
    </Alert>
  ));
}

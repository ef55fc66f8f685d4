import { useRef } from "react";
import { toastError } from "../ui/toast.tsx";
import type { Action } from "./entry.ts";
import { enqueue } from "./outbox.ts";

/** `enqueue` for a button. It ignores clicks until the action is stored, since they would only repeat it. */
export function useEnqueue(): (summary: string, action: Action) => void {
  const isStoring = useRef(false);
  return (summary, action) => {
    if (isStoring.current) return;
    isStoring.current = true;
    enqueue(summary, action)
      .catch(toastError)
      .finally(() => {
        isStoring.current = false;
      });
  };
}

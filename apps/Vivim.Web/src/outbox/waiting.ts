import { useMutation, type UseMutationResult } from "@tanstack/react-query";
import type { Action } from "@vivim/client/internal/transactions/entry.ts";
import { useEffect, useRef } from "react";
import { enqueueAndWait } from "./outbox.ts";

/** An action, and what the outbox shows for it. */
export type Order = { summary: string; action: Action };

/** Sends the action of a form, and waits for the chain. Leaving the form discards the action, unless it is signed. */
export function useOrder(onDone?: () => void): UseMutationResult<void, Error, Order> {
  const attempt = useRef<AbortController>(undefined);
  useEffect(() => () => attempt.current?.abort(), []);
  return useMutation({
    mutationFn({ summary, action }: Order) {
      attempt.current = new AbortController();
      return enqueueAndWait(summary, action, attempt.current.signal);
    },
    onSuccess: onDone,
  });
}

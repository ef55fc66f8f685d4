// Which of their takedowns the person has seen in this browser.
import { createStore } from "../device/store.ts";

const KEY = "vivim-seen-takedowns";

/** What a takedown's JSON and its message have in common. */
export type TakedownState = { createdMs: string | bigint; appeals?: { rejection?: string }[] };

export const seenTakedowns = createStore(localStorage.getItem(KEY)?.split(" ") ?? []);

/** A mark that changes when an appeal is rejected, since that is news too. */
export function getMark({ createdMs, appeals }: TakedownState): string {
  return `${createdMs}${appeals?.[0]?.rejection ? "-rejected" : ""}`;
}

/** Ends the notice for these takedowns. */
export function markSeen(takedowns: TakedownState[]): void {
  seenTakedowns.set(takedowns.map(getMark));
  localStorage.setItem(KEY, seenTakedowns.get().join(" "));
}

// The names that the reader could confuse: of all whom this browser has shown, and of the reader's contacts.
import { useSyncExternalStore } from "react";
import { createStore } from "../device/store.ts";
import { formatName, isolate, shortDid } from "../text/plain.ts";
import { Namesakes } from "./namesakes.ts";
import type { Person } from "./queries.ts";

const namesakes = new Namesakes();
const revision = createStore(0);

/** Adds people to those whom the reader knows. */
export function learnNames(people: Person[]): void {
  const changed = people.filter(({ did, name }) => namesakes.add(did, name));
  if (changed.length > 0) revision.set(revision.get() + 1);
}

/** Whether a name needs an id beside it. That is false while the name is unknown. */
export function useIsAmbiguous(did: string, name: string | undefined): boolean {
  return useSyncExternalStore(revision.subscribe, () => name !== undefined && namesakes.isAmbiguous(did, name));
}

/** A name for use in a plain sentence, with the short DID if it could be confused. */
export function formatPerson({ did, name }: Person): string {
  const shown = isolate(formatName(name));
  return namesakes.isAmbiguous(did, name) ? `${shown} (${shortDid(did)})` : shown;
}

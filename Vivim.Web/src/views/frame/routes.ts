// The address after "#" names the view. A browser never sends that part, so no log learns from it what a person reads.
import { useSyncExternalStore } from "react";

export const VIEWS = ["home", "public", "search", "notifications", "person", "post", "why", "network", "outbox", "settings"] as const;

export type View = (typeof VIEWS)[number];

export const linkTo = (view: View, subject = ""): string => `#/${view}${subject && `?${new URLSearchParams({ of: subject })}`}`;

export function go(view: View, subject = ""): void {
  location.hash = linkTo(view, subject);
}

function subscribe(changed: () => void): () => void {
  addEventListener("hashchange", changed);
  return () => removeEventListener("hashchange", changed);
}

export function useRoute(): { view: View; subject: string } {
  const [name, query] = useSyncExternalStore(subscribe, () => location.hash).slice("#/".length).split("?");
  return { view: VIEWS.find((view) => view === name) ?? "home", subject: new URLSearchParams(query).get("of") ?? "" };
}

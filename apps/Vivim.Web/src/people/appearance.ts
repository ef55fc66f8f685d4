// The names and pictures that this browser has last seen, so that its chats have them offline too.
import { useLayoutEffect } from "react";
import { getViewer } from "../device/device.ts";
import { subscribe } from "../device/tabs.ts";
import { learnNames } from "./known-names.ts";
import { useProfile } from "./queries.ts";

/** What stands for a person in a list. `picture` is a CID, or empty. */
export type Appearance = { name: string; picture: string; isAgent?: boolean };

const ITEM = "appearances";
const MAX_PEOPLE = 1_000;
const SAVE_DELAY_MS = 500;

/** The most recently shown person comes last. */
let known: Map<string, Appearance> | undefined;
let timer: number | undefined;

// Signing out clears the storage, and nothing may be written after that.
subscribe("deviceChanged", () => clearTimeout(timer));

/** A person's name and picture: the node's, and until it answers those that were last seen. */
export function useAppearance(did: string): Appearance | undefined {
  const profile = useProfile(did).data;
  // Before the first paint, so that a namesake never shows without an id.
  useLayoutEffect(() => {
    if (!profile) return;
    learnNames([profile]);
    if (getViewer()) remember(did, { name: profile.name, picture: profile.picture, isAgent: profile.isAgent });
  }, [did, profile]);
  return profile ?? load().get(did);
}

/** Learns the names that earlier visits have shown. */
export function recallNames(): void {
  learnNames([...load()].map(([did, { name }]) => ({ did, name })));
}

function load(): Map<string, Appearance> {
  known ??= read();
  return known;
}

function read(): Map<string, Appearance> {
  try {
    return new Map(JSON.parse(localStorage.getItem(ITEM) ?? "[]") as [string, Appearance][]);
  } catch {
    return new Map();
  }
}

function remember(did: string, appearance: Appearance): void {
  const all = load();
  all.delete(did);
  all.set(did, appearance);
  timer ??= window.setTimeout(save, SAVE_DELAY_MS);
}

function save(): void {
  timer = undefined;
  const own = load();
  // Another tab may have seen other people.
  const others = [...read()].filter(([did]) => !own.has(did));
  try {
    localStorage.setItem(ITEM, JSON.stringify([...others, ...own].slice(-MAX_PEOPLE)));
  } catch {
    // The storage is full. The names still come from the node.
  }
}

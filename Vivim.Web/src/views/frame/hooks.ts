import { type DependencyList, type SyntheticEvent, useEffect, useState } from "react";
import { listen } from "../../device/tabs.ts";
import { patiently } from "../../node/errors.ts";

/** Loads a value, through outages, and again when a dependency changes. The former value stays meanwhile, so nothing jumps. */
export function useLoaded<T>(load: (signal: AbortSignal) => Promise<T>, dependencies: DependencyList): { value?: T; error?: unknown } {
  const [state, setState] = useState<{ value?: T; error?: unknown }>({});
  useEffect(() => {
    const stop = new AbortController();
    const fail = (error: unknown) => stop.signal.aborted || setState(({ value }) => ({ value, error }));
    patiently(() => load(stop.signal), fail, stop.signal).then((value) => stop.signal.aborted || setState({ value }), fail);
    return () => stop.abort();
  }, dependencies);
  return state;
}

/** Counts the news of one kind, for use as a dependency. */
export function useNews(kind: Parameters<typeof listen>[0]): number {
  const [count, setCount] = useState(0);
  useEffect(() => listen(kind, () => setCount((before) => before + 1)), [kind]);
  return count;
}

/** Counts the intervals in which the tab is visible. */
export function useTicks(intervalMs: number): number {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => document.hidden || setCount((before) => before + 1), intervalMs);
    return () => clearInterval(timer);
  }, [intervalMs]);
  return count;
}

/** Runs what a person has asked for, one at a time. `handle` makes the handler of a button or a form. */
export function useAction() {
  const [state, setState] = useState<{ isBusy: boolean; error?: unknown }>({ isBusy: false });
  const handle = (act: () => Promise<unknown>) => (event?: SyntheticEvent) => {
    event?.preventDefault();
    if (state.isBusy) return;
    setState({ isBusy: true });
    act().then(() => setState({ isBusy: false }), (error) => setState({ isBusy: false, error }));
  };
  return { ...state, handle };
}

// Back closes what lies on top of the page. Each such layer has an entry in the history, above the page's own.
//
// A layer that closes in another way leaves its entry, for the next layer to use or the next Back to skip. Removing it
// would take `history.back()`, which runs later, and cancels any navigation or reload that has begun meanwhile.
import { useEffectEvent, useLayoutEffect } from "react";

/** The state of an entry. `depth` counts the entries of the same `page` below it. */
type Mark = { page: number; depth: number };

const layers: { close: () => void }[] = [];

let current: { mark: Mark | undefined; address: string };

/** Lets Back close a dialog or a menu while it is open. */
export function useCloseOnBack(onClose: () => void, isOpen = true): void {
  const close = useEffectEvent(onClose);
  useLayoutEffect(() => {
    if (!isOpen) return undefined;
    const layer = { close: () => close() };
    layers.push(layer);
    reserveEntries();
    return () => void layers.splice(layers.indexOf(layer), 1);
  }, [isOpen]);
}

/** Follows the history. Call it before anything else listens to that. */
export function watchLayers(): void {
  noteEntry();
  addEventListener("popstate", handleTraversal);
  // wouter dispatches these two.
  addEventListener("pushState", () => {
    noteEntry();
    // A layer may outlast its page.
    setTimeout(reserveEntries);
  });
  addEventListener("replaceState", () => (current.mark ? write("replaceState", current.mark) : noteEntry()));
}

function handleTraversal(): void {
  const { mark: left, address } = current;
  const reached = readMark();
  if (!left || reached?.page !== left.page) {
    noteEntry();
    for (const { close } of layers.toReversed()) close();
    return;
  }
  // The page may have replaced its address since this entry was made.
  write("replaceState", reached, address);
  if (reached.depth > left.depth) return;
  const top = layers.at(-1);
  if (!top) return history.go(-reached.depth - 1);
  top.close();
  // A layer may refuse to close.
  setTimeout(reserveEntries);
}

function reserveEntries(): void {
  if (layers.length === 0) return;
  const { page, depth } = current.mark ?? { page: Math.random(), depth: 0 };
  write("replaceState", { page, depth });
  for (let next = depth + 1; next <= layers.length; next++) write("pushState", { page, depth: next });
}

function write(method: "pushState" | "replaceState", mark: Mark, address?: string): void {
  // The router wraps the methods of `history`, and would take this for a new page.
  History.prototype[method].call(history, mark, "", address);
  noteEntry();
}

function noteEntry(): void {
  current = { mark: readMark(), address: location.href };
}

function readMark(): Mark | undefined {
  const state = history.state as Partial<Mark> | null;
  return state?.page === undefined ? undefined : (state as Mark);
}

// Scrolling and focus between pages. The browser would restore a position also when Back only closes a dialog, and
// knows nothing of tabs, so the positions are kept here.
import { navigate } from "wouter/use-browser-location";
import { watchLayers } from "../ui/back.ts";

/** The history's state for a link that leads back to where the user was on that page. */
export const RESUME = { resumes: true };

/** Parts of a page may load later, and only then is it long enough. */
const RESTORE_MS = 1_000;

const positions = new Map<string, number>();
const getAddress = () => location.pathname + location.search;

let shown = "";
let restoring = 0;
let hasNavigated = false;

/** Moves the focus to the content, so that the keyboard and screen readers continue there. */
export function focusContent(): void {
  document.querySelector("main")?.focus({ preventScroll: true });
}

/** Scrolls to the top, and moves the focus there. */
export function showPageStart(): void {
  stopRestoring();
  scrollTo(0, 0);
  focusContent();
}

/** Goes back, or to the start page if the user came straight here. */
export function goBack(): void {
  if (hasNavigated) history.back();
  else navigate("/");
}

/** Starts a new page at its top, and resumes one that the user returns to. Replacing the address moves nothing. */
export function watchNavigation(): void {
  watchLayers();
  history.scrollRestoration = "manual";
  shown = getAddress();
  // wouter dispatches these two, before the new page renders.
  addEventListener("replaceState", () => (shown = getAddress()));
  addEventListener("pushState", () => {
    hasNavigated = true;
    changePage((history.state as typeof RESUME | null)?.resumes ?? false);
  });
  addEventListener("popstate", () => getAddress() !== shown && changePage(true));
  for (const type of ["pointerdown", "wheel", "keydown"]) addEventListener(type, stopRestoring, { passive: true });
}

function changePage(resumes: boolean): void {
  positions.set(shown, scrollY);
  shown = getAddress();
  showPageStart();
  if (resumes) restore(positions.get(shown) ?? 0, performance.now() + RESTORE_MS);
}

function restore(top: number, deadlineMs: number): void {
  restoring = requestAnimationFrame((nowMs) => {
    scrollTo(0, top);
    if (scrollY < top - 1 && nowMs < deadlineMs) restore(top, deadlineMs);
  });
}

function stopRestoring(): void {
  cancelAnimationFrame(restoring);
}

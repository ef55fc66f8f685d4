// Scrolling and focus between pages. On Back, the page renders at once from the cache, and the browser restores its
// scroll position by itself.
import { navigate } from "wouter/use-browser-location";

let hasNavigated = false;

/** Moves the focus to the content, so that the keyboard and screen readers continue there. */
export function focusContent(): void {
  document.querySelector("main")?.focus({ preventScroll: true });
}

/** Scrolls to the top, and moves the focus there. */
export function showPageStart(): void {
  scrollTo(0, 0);
  focusContent();
}

/** Goes back, or to the start page if the user came straight here. */
export function goBack(): void {
  if (hasNavigated) history.back();
  else navigate("/");
}

/** Starts each new page at its top. Tabs and the search box replace the address, and so keep the focus. */
export function watchNavigation(): void {
  // wouter dispatches this event.
  addEventListener("pushState", () => {
    hasNavigated = true;
    showPageStart();
  });
  addEventListener("popstate", focusContent);
}

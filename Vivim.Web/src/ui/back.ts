import { useEffect, useEffectEvent, useRef } from "react";

/** Gives what is open an entry in the history, so that Back closes only that. Returns the function for other ways to close. */
export function useCloseOnBack(onClose: () => void): () => void {
  const handleBack = useEffectEvent(onClose);
  const isClosing = useRef(false);
  useEffect(() => {
    // The router wraps `history.pushState`, and would take this for a new page.
    History.prototype.pushState.call(history, history.state, "");
    const listener = () => handleBack();
    addEventListener("popstate", listener);
    return () => removeEventListener("popstate", listener);
  }, []);
  return () => {
    if (!isClosing.current) history.back();
    isClosing.current = true;
  };
}

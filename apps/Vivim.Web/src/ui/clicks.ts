import type { MouseEventHandler } from "react";

/** Wraps a toggle's handler, so that the second click of a double click does not undo the first. */
export function ignoreRepeatClicks(handler: () => void): MouseEventHandler {
  return ({ detail }) => {
    if (detail <= 1) handler();
  };
}

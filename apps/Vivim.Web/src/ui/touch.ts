// What a touch screen needs in the place of a mouse and a keyboard.
import { type DOMAttributes, useRef } from "react";

const LONG_PRESS_MS = 450;
const CONTROLS = "a, button, summary, audio, video";

type Press = { timer: number; isLong: boolean; closesMenu: boolean };

/** Whether the device's main pointer is a finger. */
export function isTouchDevice(): boolean {
  return matchMedia("(pointer: coarse)").matches;
}

/** Returns the handlers with which an element opens its menu at a long press, or at a tap beside its controls. */
export function useTouchMenu(open: () => void): DOMAttributes<HTMLElement> {
  const press = useRef<Press>(undefined);
  const cancel = () => clearTimeout(press.current?.timer);
  return {
    onPointerDown({ pointerType, currentTarget, target }) {
      cancel();
      press.current = undefined;
      // React also passes on the events of a dialog that the element has opened.
      if (pointerType === "mouse" || !currentTarget.contains(target as Node)) return;
      // Safari fires no event for a long press.
      const timer = window.setTimeout(() => {
        current.isLong = true;
        open();
      }, LONG_PRESS_MS);
      const current = { timer, isLong: false, closesMenu: document.querySelector("[role=menu]") !== null };
      press.current = current;
    },
    onPointerUp: cancel,
    // The browser has taken the touch for scrolling.
    onPointerCancel: cancel,
    onContextMenu(event) {
      if (!press.current) return;
      event.preventDefault();
      press.current.isLong = true;
      open();
    },
    onTouchEnd(event) {
      // The click after a long press would follow a link, or take the focus from the menu.
      if (press.current?.isLong && event.cancelable) event.preventDefault();
    },
    onClick({ target }) {
      if (press.current && !press.current.closesMenu && !(target as Element).closest(CONTROLS)) open();
      press.current = undefined;
    },
  };
}

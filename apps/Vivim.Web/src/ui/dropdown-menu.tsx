// A feed shows only the buttons of its menus, so it does not wait for the code that opens and places them.
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { Slot } from "radix-ui";
import { type KeyboardEvent, type ReactNode, useEffect, useState } from "react";
import type { ItemProps, MenuProps, Opening } from "./radix-menu.tsx";
import { toastError } from "./toast.tsx";

let loaded: typeof import("./radix-menu.tsx") | undefined;

async function load(): Promise<void> {
  loaded = await import("./radix-menu.tsx").catch(throwLoadError);
}

/** Fetches the menus' code ahead of its use. */
export function preloadMenus(): void {
  load().catch(console.warn);
}

/** A menu that opens from the button `trigger`. */
export function DropdownMenu(props: MenuProps): ReactNode {
  // The real menu replaces the button, which would lose its focus. So that waits until the button is pressed.
  const [parts, setParts] = useState(loaded);
  const [opening, setOpening] = useState<Opening>();
  const isWanted = props.open && !parts;
  useEffect(() => {
    if (isWanted) load().then(() => setParts(loaded), toastError);
  }, [isWanted]);
  if (parts) return <parts.Menu opening={opening} {...props} />;

  function open(how: Opening): void {
    setOpening(how);
    props.onOpenChange?.(true);
    load().then(() => setParts(loaded), toastError);
  }

  function handleKeyDown(event: KeyboardEvent): void {
    if (!["Enter", " ", "ArrowDown"].includes(event.key)) return;
    event.preventDefault();
    open("keyboard");
  }

  return (
    <Slot.Root aria-haspopup="menu" aria-expanded={false} onClick={() => open("pointer")} onKeyDown={handleKeyDown}>
      {props.trigger}
    </Slot.Root>
  );
}

/** One choice of a menu. */
export function DropdownMenuItem(props: ItemProps): ReactNode {
  return loaded && <loaded.Item {...props} />;
}

/** The line between two groups of choices. */
export function DropdownMenuSeparator(): ReactNode {
  return <hr className="-mx-1 my-1" />;
}

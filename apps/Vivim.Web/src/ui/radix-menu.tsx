// The working parts of a menu. Only dropdown-menu.tsx uses them, and loads them apart from the first feed.
import { DropdownMenu as Radix } from "radix-ui";
import { type ComponentProps, type ReactElement, type ReactNode, useCallback, useRef, useState } from "react";
import { useCloseOnBack } from "./back.ts";
import { cn } from "./cn.ts";

/** `trigger` is the button that opens the menu. With `open`, the caller decides when it is open. */
export type MenuProps = ComponentProps<typeof Radix.Content> &
  Pick<ComponentProps<typeof Radix.Root>, "open" | "onOpenChange"> & { trigger: ReactElement };

/** The props of a choice. */
export type ItemProps = ComponentProps<typeof Radix.Item>;

/** How the trigger was pressed before the menu was mounted. */
export type Opening = "pointer" | "keyboard";

/** A menu. With `opening`, it is open from the start. */
export function Menu({
  trigger,
  opening,
  open,
  onOpenChange,
  className,
  ...props
}: MenuProps & { opening?: Opening }): ReactNode {
  const [isOpenByItself, setOpenByItself] = useState(opening !== undefined);
  const isOpen = open ?? isOpenByItself;
  useCloseOnBack(() => setOpen(false), isOpen);

  function setOpen(value: boolean): void {
    setOpenByItself(value);
    onOpenChange?.(value);
  }

  const needsFocus = useRef(opening === "keyboard");
  // Radix focuses the first item only if it has seen the key itself.
  const focusFirstItem = useCallback((content: HTMLElement | null) => {
    if (!content || !needsFocus.current) return;
    needsFocus.current = false;
    setTimeout(() => content.querySelector<HTMLElement>("[role^=menuitem]:not([data-disabled])")?.focus());
  }, []);
  return (
    <Radix.Root modal={false} open={isOpen} onOpenChange={setOpen}>
      <Radix.Trigger asChild>{trigger}</Radix.Trigger>
      <Radix.Portal>
        <Radix.Content
          ref={focusFirstItem}
          align="end"
          sideOffset={4}
          collisionPadding={8}
          className={cn(
            "z-50 min-w-48 rounded-xl border bg-card p-1 shadow-lg outline-none motion-safe:animate-appear",
            "max-h-(--radix-dropdown-menu-content-available-height) overflow-y-auto",
            className,
          )}
          {...props}
        />
      </Radix.Portal>
    </Radix.Root>
  );
}

/** One choice of a menu. */
export function Item({ className, ...props }: ItemProps): ReactNode {
  return (
    <Radix.Item
      className={cn(
        "flex cursor-pointer items-center gap-3 rounded-lg px-3 py-2.5 text-sm font-medium -outline-offset-2",
        "data-disabled:cursor-default data-disabled:opacity-50 data-highlighted:bg-muted [&_svg]:size-4.5",
        className,
      )}
      {...props}
    />
  );
}

import { DropdownMenu as Radix } from "radix-ui";
import type { ComponentProps, ReactElement, ReactNode } from "react";
import { cn } from "./cn.ts";

type Props = ComponentProps<typeof Radix.Content> & { trigger: ReactElement };

/** A menu that opens from the button `trigger`. */
export function DropdownMenu({ trigger, className, ...props }: Props): ReactNode {
  return (
    <Radix.Root modal={false}>
      <Radix.Trigger asChild>{trigger}</Radix.Trigger>
      <Radix.Portal>
        <Radix.Content
          align="end"
          sideOffset={4}
          collisionPadding={8}
          className={cn(
            "z-50 min-w-48 rounded-xl border bg-card p-1 shadow-lg outline-none motion-safe:animate-appear",
            className,
          )}
          {...props}
        />
      </Radix.Portal>
    </Radix.Root>
  );
}

/** One choice of a menu. */
export function DropdownMenuItem({ className, ...props }: ComponentProps<typeof Radix.Item>): ReactNode {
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

import { cva, type VariantProps } from "class-variance-authority";
import { Slot } from "radix-ui";
import type { ComponentProps, ReactNode } from "react";
import { cn } from "./cn.ts";

// The transparent border shows in forced colors.
const variants = cva(
  [
    "inline-flex shrink-0 items-center justify-center gap-2 rounded-full border border-transparent font-semibold",
    "whitespace-nowrap disabled:pointer-events-none disabled:opacity-50 motion-safe:transition-colors [&_svg]:shrink-0",
  ],
  {
    variants: {
      variant: {
        default: "bg-primary text-primary-foreground hover:brightness-110",
        secondary: "bg-muted text-foreground hover:bg-border",
        outline: "border-border bg-background text-foreground hover:bg-muted",
        ghost: "text-muted-foreground hover:bg-muted hover:text-foreground",
        destructive: "bg-destructive text-background hover:brightness-110",
      },
      size: {
        default: "h-10 px-5 text-sm [&_svg]:size-4.5",
        sm: "h-8 gap-1.5 px-3.5 text-sm [&_svg]:size-4",
        lg: "h-12 px-6 text-base [&_svg]:size-5",
        icon: "size-9 [&_svg]:size-5",
      },
    },
    defaultVariants: { variant: "default", size: "default" },
  },
);

type Props = ComponentProps<"button"> & VariantProps<typeof variants> & { asChild?: boolean };

/** A button. With `asChild`, it lends its look to its child, such as a link. */
export function Button({ variant, size, className, asChild, ...props }: Props): ReactNode {
  const classes = cn(variants({ variant, size }), className);
  return asChild ? (
    <Slot.Root className={classes} {...props} />
  ) : (
    <button type="button" className={classes} {...props} />
  );
}

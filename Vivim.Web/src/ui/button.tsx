import { cva, type VariantProps } from "class-variance-authority";
import { Slot } from "radix-ui";
import type { ComponentProps } from "react";

// The transparent border shows in forced colours. 44 pixels suit a thumb.
const variants = cva(
  "inline-flex min-h-11 min-w-11 cursor-pointer items-center justify-center gap-2 rounded-lg border text-sm font-medium "
    + "disabled:cursor-default disabled:opacity-60 motion-safe:transition-colors [&_svg]:size-5 [&_svg]:shrink-0",
  {
    variants: {
      variant: {
        default: "border-transparent bg-primary px-4 text-primary-foreground hover:underline",
        outline: "border-input px-4 hover:bg-muted",
        ghost: "border-transparent px-2 text-muted-foreground hover:bg-muted aria-pressed:text-primary",
        destructive: "border-destructive px-4 text-destructive hover:bg-muted",
      },
    },
    defaultVariants: { variant: "default" },
  },
);

type Props = ComponentProps<"button"> & VariantProps<typeof variants> & { asChild?: boolean };

export function Button({ variant, className, asChild, ...props }: Props) {
  const classes = variants({ variant, className });
  return asChild ? <Slot.Root className={classes} {...props} /> : <button type="button" className={classes} {...props} />;
}

import { cva, type VariantProps } from "class-variance-authority";
import { Info, TriangleAlert } from "lucide-react";
import type { ComponentProps, ReactNode } from "react";
import { describeError } from "../node/errors.ts";
import { cn } from "./cn.ts";

const variants = cva("flex gap-2.5 rounded-xl p-3 text-start text-sm", {
  variants: {
    variant: {
      default: "bg-muted",
      warning: "bg-warning/10 [&>svg]:text-warning",
      destructive: "bg-destructive/10 text-destructive",
    },
  },
});

type Props = ComponentProps<"div"> & VariantProps<typeof variants>;

/** A message that stands out. Screen readers announce a destructive one at once. */
export function Alert({ variant = "default", className, children, ...props }: Props): ReactNode {
  const Icon = variant === "default" ? Info : TriangleAlert;
  return (
    <div
      role={variant === "destructive" ? "alert" : "status"}
      className={cn(variants({ variant }), className)}
      {...props}
    >
      <Icon className="mt-0.5 size-4 shrink-0" />
      <div className="min-w-0 grow">{children}</div>
    </div>
  );
}

/** Describes an error, if there is one. */
export function ErrorAlert({ error, className }: { error: unknown; className?: string }): ReactNode {
  return error ? (
    <Alert variant="destructive" className={className}>
      {describeError(error)}
    </Alert>
  ) : null;
}

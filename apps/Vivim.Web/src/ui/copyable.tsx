import { Copy } from "lucide-react";
import type { ReactNode } from "react";
import { Button } from "./button.tsx";
import { copyText } from "./clipboard.ts";
import { cn } from "./cn.ts";

type Props = { label: string; value: string; className?: string };

/** A labelled value with a button that copies it. `className` styles the value. */
export function Copyable({ label, value, className }: Props): ReactNode {
  return (
    <div role="group" aria-label={label} className="grid grid-cols-1 gap-1.5">
      <span className="text-sm font-semibold">{label}</span>
      <div className="flex items-center justify-between gap-2 rounded-xl bg-muted py-1.5 ps-3.5 pe-1.5">
        <code translate="no" className={cn("min-w-0 py-1 text-[0.8125rem] wrap-anywhere select-all", className)}>
          {value}
        </code>
        <Button variant="ghost" size="icon" aria-label={`Copy: ${label}`} onClick={() => copyText(label, value)}>
          <Copy />
        </Button>
      </div>
    </div>
  );
}

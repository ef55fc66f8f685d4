import { EyeOff } from "lucide-react";
import type { ComponentProps, ReactNode } from "react";
import { validateWarning } from "../posts/content-warning.ts";
import { Input } from "../ui/input.tsx";

type Props = Omit<ComponentProps<"input">, "onChange"> & { value: string; onChange: (warning: string) => void };

/** Takes the content warning of a post or a reply. */
export function WarningInput({ value, onChange, ...props }: Props): ReactNode {
  return (
    <div className="relative">
      <EyeOff className="pointer-events-none absolute top-3 left-3 size-4 text-muted-foreground" />
      <Input
        aria-label="Content warning"
        aria-invalid={validateWarning(value) !== undefined}
        placeholder="Content warning (optional)"
        className="h-10 pl-9 sm:text-sm"
        value={value}
        onChange={({ target }) => onChange(target.value)}
        {...props}
      />
    </div>
  );
}

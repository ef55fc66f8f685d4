import { Check, Copy } from "lucide-react";
import { useState } from "react";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";

/** A code or a command. `name` says what it is. */
export function Copyable({ name, value }: { name: string; value: string }) {
  const [isCopied, setCopied] = useState(false);
  const copy = () => navigator.clipboard.writeText(value).then(() => setCopied(true), () => setCopied(false));
  return (
    <div role="group" aria-label={name} className="flex items-center gap-2 rounded-lg bg-muted ps-3">
      <code dir="ltr" translate="no" className="grow py-2 text-sm select-all">{value}</code>
      <Button variant="ghost" aria-label={isCopied ? t.copied : t.copy(name)} onClick={copy}>{isCopied ? <Check /> : <Copy />}</Button>
    </div>
  );
}

import { MAX_WARNING_LENGTH } from "@vivim/client/internal/protocol/document.ts";
import { EyeOff } from "lucide-react";
import { type ReactNode, useState } from "react";
import { excerpt } from "../text/plain.ts";
import { Button } from "../ui/button.tsx";

/** `warning` is the author's, and `labels` are those of which the node warns. */
type Props = { warning: string; labels?: string[]; children: ReactNode };

/** Keeps a post behind its warnings until the reader opens it. Nothing within it loads before. */
export function Fold({ warning, labels = [], children }: Props): ReactNode {
  // An edit or a label that brings another warning folds the post again.
  const subject = [warning, ...labels].join("\n");
  const [opened, setOpened] = useState<string>();
  const isOpen = opened === subject;
  if (!subject) return children;
  return (
    <div className="grid w-full grid-cols-1 gap-2">
      <div className="flex items-center gap-2 rounded-xl bg-muted p-2 ps-3 text-sm text-foreground">
        <EyeOff className="size-4 shrink-0" />
        <div className="min-w-0 grow overflow-hidden wrap-anywhere">
          {warning && (
            <p>
              <span className="sr-only">Content warning: </span>
              <bdi className="font-semibold">{excerpt(warning, MAX_WARNING_LENGTH)}</bdi>
            </p>
          )}
          {labels.length > 0 && (
            <p>
              Labeled <bdi>{excerpt(labels.join(", "))}</bdi>
            </p>
          )}
        </div>
        <Button
          size="sm"
          variant="outline"
          aria-expanded={isOpen}
          onClick={() => setOpened(isOpen ? undefined : subject)}
        >
          {isOpen ? "Hide" : "Show"}
        </Button>
      </div>
      {isOpen && children}
    </div>
  );
}

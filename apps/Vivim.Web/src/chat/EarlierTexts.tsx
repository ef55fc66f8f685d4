import type { ReactNode } from "react";
import { FoldedText } from "../posts/FoldedText.tsx";

/** The mark of an edited message, which opens its earlier texts. */
export function EarlierTexts({ texts }: { texts: string[] }): ReactNode {
  return (
    <details className="max-w-full text-xs text-muted-foreground">
      <summary className="py-1">Edited</summary>
      <ol aria-label="Earlier texts" className="grid grid-cols-1 gap-1 border-s-2 ps-2 text-sm">
        {texts.map((text, index) => (
          <li key={index}>
            <FoldedText text={text} />
          </li>
        ))}
      </ol>
    </details>
  );
}

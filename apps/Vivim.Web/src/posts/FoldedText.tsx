import type { ReactNode } from "react";
import { RichText } from "../text/RichText.tsx";
import { splitWarning } from "./content-warning.ts";
import { Fold } from "./Fold.tsx";

/** A message's text followed by `children`, both behind its content warning if it has one. */
export function FoldedText({ text, children }: { text: string; children?: ReactNode }): ReactNode {
  const { warning, body } = splitWarning(text);
  return (
    <Fold warning={warning}>
      <RichText text={body} />
      {children}
    </Fold>
  );
}

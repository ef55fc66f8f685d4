import type { ReactNode } from "react";
import { neutralizeBidi } from "../text/plain.ts";

/** Somebody's words, whole and without links. Nothing for an empty text. */
export function Statement({ text }: { text: string }): ReactNode {
  if (!text) return null;
  return (
    <blockquote dir="auto" className="overflow-hidden border-s-2 ps-3 wrap-anywhere whitespace-pre-wrap">
      {neutralizeBidi(text)}
    </blockquote>
  );
}

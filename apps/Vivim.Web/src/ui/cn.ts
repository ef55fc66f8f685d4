import { type ClassValue, clsx } from "clsx";
import { extendTailwindMerge } from "tailwind-merge";

const merge = extendTailwindMerge({ extend: { theme: { text: ["body"] } } });

/** Joins class names. Of two conflicting Tailwind classes, the later one wins. */
export function cn(...classes: ClassValue[]): string {
  return merge(clsx(classes));
}

import { toast } from "./toast.tsx";

/** Copies a text, and says whether that has worked. `what` names it, such as "Link". */
export async function copyText(what: string, text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
    toast(`${what} copied`);
  } catch {
    toast("The browser does not let this page copy.");
  }
}

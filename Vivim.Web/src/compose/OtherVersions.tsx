import type { ReactNode } from "react";
import { getCachedName } from "../people/queries.ts";
import { decodeMentions } from "../text/mentions.ts";
import { Button } from "../ui/button.tsx";
import type { SharedDraft } from "./useSharedDraft.ts";

/** The texts that other devices have written for this draft at the same time. */
export function OtherVersions({ others, take, dismiss }: Pick<SharedDraft, "others" | "take" | "dismiss">): ReactNode {
  return others.map((text) => (
    <div key={text} role="group" aria-label="Another version" className="grid grid-cols-1 gap-2 rounded-xl border p-3">
      <p className="text-sm font-semibold">Another version of this draft</p>
      <p dir="auto" tabIndex={0} className="max-h-32 overflow-y-auto text-sm whitespace-pre-wrap wrap-anywhere">
        {decodeMentions(text, getCachedName).text}
      </p>
      <div className="flex flex-wrap gap-2">
        <Button variant="secondary" size="sm" onClick={() => take(text)}>
          Use this text
        </Button>
        <Button variant="ghost" size="sm" onClick={() => dismiss(text)}>
          Dismiss
        </Button>
      </div>
    </div>
  ));
}

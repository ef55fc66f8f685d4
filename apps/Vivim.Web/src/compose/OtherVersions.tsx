import { type ReactNode, useState } from "react";
import { getCachedName } from "../people/queries.ts";
import { decodeMentions } from "../text/mentions.ts";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import type { SharedDraft } from "./useSharedDraft.ts";

/** The texts that other devices have written for this draft at the same time. */
export function OtherVersions({ others, take, dismiss }: Pick<SharedDraft, "others" | "take" | "dismiss">): ReactNode {
  const [dismissing, setDismissing] = useState<string>();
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
        <Button variant="ghost" size="sm" onClick={() => setDismissing(text)}>
          Dismiss
        </Button>
      </div>
      {dismissing === text && (
        <ConfirmDialog
          title="Dismiss this version?"
          description="Its text is deleted on all your devices."
          confirmLabel="Dismiss"
          onConfirm={async () => dismiss(text)}
          onClose={() => setDismissing(undefined)}
        />
      )}
    </div>
  ));
}

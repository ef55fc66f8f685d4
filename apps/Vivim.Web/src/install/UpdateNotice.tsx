import { X } from "lucide-react";
import type { ReactNode } from "react";
import { useStore } from "../device/store.ts";
import { Button } from "../ui/button.tsx";
import { isOutdated } from "./updates.ts";

/** Offers a newer version of the app. This tab goes on working without it, so a call or a draft is not cut off. */
export function UpdateNotice(): ReactNode {
  if (!useStore(isOutdated)) return null;
  return (
    <div
      role="status"
      className="fixed inset-x-0 top-16 z-30 mx-auto flex w-fit items-center gap-2 rounded-full border bg-card py-1 ps-4 pe-1 text-sm shadow-lg"
    >
      A new version is ready.
      <Button size="sm" onClick={() => location.reload()}>
        Reload
      </Button>
      <Button variant="ghost" size="icon" aria-label="Later" onClick={() => isOutdated.set(false)}>
        <X />
      </Button>
    </div>
  );
}

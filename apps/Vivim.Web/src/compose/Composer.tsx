import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { decodeBody } from "@vivim/client/internal/transactions/entry.ts";
import { lazy, type ReactNode, Suspense, useEffect, useState } from "react";
import { getViewer } from "../device/device.ts";
import { createStore, useStore } from "../device/store.ts";
import { subscribe } from "../device/tabs.ts";
import { toast } from "../ui/toast.tsx";
import type { ComposeTarget } from "./post-draft.ts";

type DialogModule = typeof import("./ComposeDialog.tsx");

let loaded: DialogModule | undefined;

async function loadDialog(): Promise<DialogModule> {
  loaded = await import("./ComposeDialog.tsx").catch(throwLoadError);
  return loaded;
}

const LazyDialog = lazy(loadDialog);

const openTarget = createStore<ComposeTarget | undefined>(undefined);

/** Opens the composer, with the draft that was last left for this target. */
export function openComposer(target: ComposeTarget): void {
  openTarget.set(target);
}

/** The dialog in which posts are written. The shell mounts it once. */
export function Composer(): ReactNode {
  const target = useStore(openTarget);
  useEffect(announceSentPosts, []);
  // The feed does not wait for the dialog. It loads right away all the same, since it must open while the node is down.
  useEffect(() => void (getViewer() && loadDialog().catch(console.warn)), []);
  return <Suspense>{target && <OpenDialog target={target} />}</Suspense>;
}

function OpenDialog({ target }: { target: ComposeTarget }): ReactNode {
  // A lazy component suspends once even if its module is there, and the keys typed meanwhile would be lost.
  const [Dialog] = useState(() => loaded?.default ?? LazyDialog);
  return <Dialog target={target} onClose={() => openTarget.set(undefined)} />;
}

/** The new post may be out of sight, or in no list of this view. */
function announceSentPosts(): () => void {
  return subscribe("sent", ({ entry }) => {
    if (decodeBody(entry).action.case === "post") toast("Your post is published.");
  });
}

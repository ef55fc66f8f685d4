import { lazy, type ReactNode, Suspense } from "react";

// Notices that fail to load must not take the app down.
const KeyNotices = lazy(() => import("./KeyNotices.tsx").catch(() => ({ default: (): ReactNode => null })));

/** Where the warnings of a stolen key appear. It is all that the first feed knows of them. */
export function KeyNoticeSlot(): ReactNode {
  return (
    <Suspense>
      <KeyNotices />
    </Suspense>
  );
}

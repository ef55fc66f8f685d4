import { MapPinOff } from "lucide-react";
import type { ReactNode } from "react";
import { EmptyState } from "../ui/list.tsx";
import { Page } from "./Page.tsx";

/** The page for an address that names no view. */
export function NotFoundPage(): ReactNode {
  return (
    <Page title="Not found" hasBack>
      <EmptyState icon={MapPinOff} title="There is no such page">
        The link may be mistyped or cut short.
      </EmptyState>
    </Page>
  );
}

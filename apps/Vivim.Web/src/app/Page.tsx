import { ArrowLeft } from "lucide-react";
import type { ReactNode } from "react";
import { Button } from "../ui/button.tsx";
import { goBack } from "./navigation.ts";
import { PlacesMenu } from "./PlacesMenu.tsx";
import { StatusBadge } from "./StatusBadge.tsx";
import { useUnreadTotal } from "./unread.ts";

type Props = { title: string; documentTitle?: string; hasBack?: boolean; aside?: ReactNode; children: ReactNode };

/** A view in the center column, below its sticky heading. */
export function Page({ title, documentTitle = title, hasBack, aside, children }: Props): ReactNode {
  const { label: unread } = useUnreadTotal();
  return (
    <>
      <title>{`${unread && `(${unread}) `}${documentTitle} · VIVIM`}</title>
      <header className="touch-targets sticky top-0 z-20 flex h-14 items-center gap-3 border-b bg-background/95 px-4 backdrop-blur">
        {hasBack ? (
          <Button variant="ghost" size="icon" aria-label="Back" className="-ms-2" onClick={goBack}>
            <ArrowLeft />
          </Button>
        ) : (
          <img src="/icon.svg" alt="" className="size-7 sm:hidden" />
        )}
        <h1 id="page-title" className="min-w-0 grow truncate text-lg font-bold">
          {title}
        </h1>
        {aside}
        <StatusBadge />
        <PlacesMenu />
      </header>
      {children}
    </>
  );
}

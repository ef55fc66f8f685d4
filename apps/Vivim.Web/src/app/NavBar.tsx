import { SquarePen } from "lucide-react";
import type { MouseEvent, ReactNode } from "react";
import { Link, useLocation } from "wouter";
import { openComposer } from "../compose/Composer.tsx";
import { getViewer } from "../device/device.ts";
import { useStore } from "../device/store.ts";
import { unreadChats } from "../messages/summary.ts";
import { useUnreadCount } from "../notifications/queries.ts";
import { Avatar } from "../people/Avatar.tsx";
import { Name } from "../people/Name.tsx";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { cn } from "../ui/cn.ts";
import { Logo } from "../ui/logo.tsx";
import { RESUME, showPageStart } from "./navigation.ts";
import { listOtherPlaces, listTabs, type Place } from "./places.ts";
import { AccountLinks } from "./SignInPrompt.tsx";
import { useAppBadge } from "./unread.ts";

const FEED_PATH = /^\/(public|profile\/[^/]+)?$/;

/** The main navigation: a bottom bar on a phone, a rail of icons on a tablet, and a labeled column on a desktop. */
export function NavBar(): ReactNode {
  const viewer = getViewer();
  const unread: Record<string, string> = {
    "/notifications": useUnreadCount(),
    "/chat": `${useStore(unreadChats) || ""}`,
  };
  useAppBadge();
  const [path] = useLocation();
  return (
    <header
      className={cn(
        "fixed inset-x-0 bottom-0 z-30 flex shrink-0 items-center bg-background max-sm:border-t",
        "sm:sticky sm:top-0 sm:h-dvh sm:flex-col sm:gap-3 sm:overflow-y-auto sm:p-3 xl:w-60 xl:items-stretch xl:pe-6",
        // A phone's keyboard leaves an open chat no room for it.
        path.startsWith("/chat/") && "max-sm:short:hidden",
      )}
    >
      <Link href="/" className="flex px-2 max-sm:hidden">
        <Logo nameClassName="max-xl:sr-only" />
      </Link>
      <nav aria-label="Main" className="flex max-sm:grow sm:flex-col sm:gap-0.5">
        {listTabs().map((place) => (
          <NavLink key={place.href} {...place} unread={unread[place.href]} />
        ))}
        {listOtherPlaces().map((place) => (
          <NavLink key={place.href} {...place} className="max-sm:hidden" />
        ))}
      </nav>
      {viewer ? <ViewerControls did={viewer} /> : <Invitation />}
    </header>
  );
}

type NavLinkProps = Place & { unread?: string; className?: string };

function NavLink({ href, icon: Icon, label, unread, className }: NavLinkProps): ReactNode {
  const [path] = useLocation();
  const isCurrent = path === href || path.startsWith(`${href}/`);

  // A press on the open tab leads to its top.
  function handleClick(event: MouseEvent): void {
    if (location.pathname + location.search !== href) return;
    event.preventDefault();
    showPageStart();
  }

  return (
    <Link
      href={href}
      state={RESUME}
      aria-current={isCurrent ? "page" : undefined}
      onClick={handleClick}
      className={cn(
        "flex h-14 grow items-center rounded-full -outline-offset-2 max-xl:justify-center",
        "max-sm:basis-0 max-sm:flex-col max-sm:gap-0.5 max-sm:text-[0.6875rem] max-sm:whitespace-nowrap",
        "sm:h-12 sm:gap-4 sm:px-3 sm:text-lg sm:hover:bg-muted",
        isCurrent && "font-bold text-primary",
        className,
      )}
    >
      <span className="relative">
        <Icon strokeWidth={isCurrent ? 2.5 : 1.8} />
        {unread && (
          <Badge aria-hidden className="absolute -top-2 left-3 px-1.5 py-px ring-2 ring-background">
            {unread}
          </Badge>
        )}
      </span>
      <span className="sm:max-xl:sr-only">{label}</span>
      {unread && <span className="sr-only">{unread} unread</span>}
    </Link>
  );
}

function ViewerControls({ did }: { did: string }): ReactNode {
  const [path] = useLocation();
  return (
    <>
      <Button
        size="lg"
        onClick={() => openComposer({ kind: "new" })}
        className={cn(
          "max-xl:w-12 max-xl:px-0 max-sm:fixed max-sm:end-4 max-sm:bottom-18 max-sm:size-14 max-sm:shadow-lg",
          // Elsewhere it would cover controls.
          !FEED_PATH.test(path) && "max-sm:hidden",
        )}
      >
        <SquarePen />
        <span className="max-xl:sr-only">New post</span>
      </Button>
      <Link
        href={`/profile/${did}`}
        className="mt-auto flex items-center gap-3 rounded-full p-2 hover:bg-muted max-xl:hidden"
      >
        <Avatar did={did} className="size-10" />
        <Name did={did} isStacked />
      </Link>
    </>
  );
}

function Invitation(): ReactNode {
  return (
    <div className="bg-background max-sm:pe-3 sm:max-xl:fixed sm:max-xl:inset-x-0 sm:max-xl:bottom-0 sm:max-xl:border-t sm:max-xl:p-2 xl:ps-2">
      <p className="mb-4 border-t pt-5 text-lg leading-snug font-bold text-balance max-xl:hidden">
        A social network where you hold the key.
      </p>
      <AccountLinks className="mx-auto max-w-sm max-sm:*:px-3.5 xl:flex-col" />
    </div>
  );
}

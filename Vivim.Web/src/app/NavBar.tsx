import {
  Bell,
  Bookmark,
  CircleUserRound,
  Globe,
  House,
  Landmark,
  type LucideIcon,
  MessageCircle,
  Search,
  Settings,
  SquarePen,
  UsersRound,
} from "lucide-react";
import type { ReactNode } from "react";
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
import { AccountLinks } from "./SignInPrompt.tsx";
import { useAppBadge } from "./unread.ts";

/** The main navigation: a bottom bar on a phone, a rail of icons on a tablet, and a labeled column on a desktop. */
export function NavBar(): ReactNode {
  const viewer = getViewer();
  const unread = useUnreadCount();
  const chats = useStore(unreadChats);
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
        {viewer && <NavLink href="/" icon={House} label="Home" />}
        <NavLink href={viewer ? "/public" : "/"} icon={Globe} label="Public" />
        <NavLink href="/search" icon={Search} label="Search" />
        {viewer && (
          <>
            <NavLink href="/notifications" icon={Bell} label="Notifications" unread={unread} />
            <NavLink href="/chat" icon={MessageCircle} label="Chat" unread={chats > 0 ? `${chats}` : ""} />
            <NavLink href="/friends" icon={UsersRound} label="Friends" />
            <NavLink href="/bookmarks" icon={Bookmark} label="Bookmarks" />
            <NavLink href={`/profile/${viewer}`} icon={CircleUserRound} label="Profile" />
          </>
        )}
        <NavLink href="/govern" icon={Landmark} label="Govern" className="max-sm:hidden" />
        <NavLink href="/settings" icon={Settings} label="Settings" className="max-sm:hidden" />
      </nav>
      {viewer ? <ViewerControls did={viewer} /> : <Invitation />}
    </header>
  );
}

type NavLinkProps = { href: string; icon: LucideIcon; label: string; unread?: string; className?: string };

function NavLink({ href, icon: Icon, label, unread, className }: NavLinkProps): ReactNode {
  const [path] = useLocation();
  const isCurrent = path === href || path.startsWith(`${href}/`);
  return (
    <Link
      href={href}
      aria-current={isCurrent ? "page" : undefined}

      className={cn(
        "flex h-14 grow items-center gap-4 rounded-full text-lg -outline-offset-2 max-xl:justify-center sm:h-12 sm:px-3 sm:hover:bg-muted",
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
      <span className="max-xl:sr-only">{label}</span>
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
          // It would cover the chat's composer.
          path.startsWith("/chat") && "max-sm:hidden",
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

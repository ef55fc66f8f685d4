import { type ReactNode, Suspense, useState } from "react";
import { Link, useLocation } from "wouter";
import { Composer } from "../compose/Composer.tsx";
import { device, getViewer } from "../device/device.ts";
import { AccessNotice } from "../identity/AccessNotice.tsx";
import { CodeReminder } from "../identity/CodeReminder.tsx";
import { EvictionNotice } from "../identity/EvictionNotice.tsx";
import { rememberPlace } from "../identity/return-path.tsx";
import { StorageWarning } from "../identity/StorageWarning.tsx";
import { KeyNoticeSlot } from "../keys/slot.tsx";
import { FarewellNotice } from "../leaving/FarewellNotice.tsx";
import { TakedownNotice } from "../moderation/TakedownNotice.tsx";
import { Suggestions } from "../people/Suggestions.tsx";
import { getSearchHref } from "../search/query.ts";
import { SearchBox } from "../search/SearchBox.tsx";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { cn } from "../ui/cn.ts";
import { ListSkeleton } from "../ui/list.tsx";
import { ErrorBoundary } from "./ErrorBoundary.tsx";
import { LossNotice } from "./LossNotice.tsx";
import { NavBar } from "./NavBar.tsx";
import { focusContent } from "./navigation.ts";
import { NodeLinks } from "./NodeLinks.tsx";
import { RulesNotice } from "./RulesNotice.tsx";
import { SignInPrompt } from "./SignInPrompt.tsx";

/** The three columns around every social view. */
export function Shell({ children }: { children: ReactNode }): ReactNode {
  const [path] = useLocation();
  const isChat = path.startsWith("/chat");
  return (
    <div className="flex justify-center">
      <Button className="fixed start-2 top-2 z-40 not-focus:-translate-y-20" onClick={focusContent}>
        Skip to content
      </Button>
      <NavBar />
      <main
        tabIndex={-1}
        aria-labelledby="page-title"
        className={cn(
          "min-h-dvh w-full min-w-0 outline-none sm:border-x",
          isChat ? "flex h-dvh flex-col lg:max-w-242" : "pb-36 sm:max-w-150",
        )}
      >
        {!isSecureContext && (
          <Alert variant="warning" className="rounded-none">
            At this address you can only read. An account needs{" "}
            <Link href="/join" className="link">
              localhost, an SSH tunnel or HTTPS
            </Link>
            .
          </Alert>
        )}
        {device.session?.isConfirmed === false && (
          <Alert className="rounded-none">
            This browser is not signed in yet.{" "}
            <Link href="/join" className="link" onClick={rememberPlace}>
              Finish setting it up
            </Link>
            .
          </Alert>
        )}
        {getViewer() && <KeyNoticeSlot />}
        {!device.session && <FarewellNotice />}
        <EvictionNotice className="m-3" />
        {getViewer() && (path === "/" || path === "/settings") && <CodeReminder />}
        {getViewer() && path === "/" && <StorageWarning canSnooze className="rounded-none" />}
        <RulesNotice />
        <LossNotice />
        {getViewer() && <AccessNotice />}
        {getViewer() && <TakedownNotice />}
        <ErrorBoundary resetKey={path}>
          <Suspense fallback={<ListSkeleton />}>{children}</Suspense>
        </ErrorBoundary>
      </main>
      <aside
        hidden={isChat}
        className="sticky top-0 flex h-dvh w-92 shrink-0 flex-col gap-4 overflow-y-auto py-3 ps-6 pe-2 max-lg:hidden"
      >
        {!path.startsWith("/search") && !isChat && (
          <>
            <QuickSearch />
            <Suggestions />
          </>
        )}
        <div className="px-4">
          <NodeLinks />
        </div>
      </aside>
      <Composer />
      <SignInPrompt />
    </div>
  );
}

function QuickSearch(): ReactNode {
  const [, navigate] = useLocation();
  const [query, setQuery] = useState("");
  return <SearchBox value={query} onChange={setQuery} onSubmit={() => navigate(getSearchHref(query))} />;
}

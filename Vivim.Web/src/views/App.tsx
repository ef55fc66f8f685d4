import { lazy, type ReactNode, Suspense, useCallback, useState } from "react";
import { device } from "../device/device.ts";
import { FeedKind } from "../gen/vivim/v1/social_pb.js";
import { t } from "../strings.ts";
import { Button } from "../ui/button.tsx";
import { Heading } from "./frame/Heading.tsx";
import { Navigation } from "./frame/Navigation.tsx";
import { Notices } from "./frame/Notices.tsx";
import { Recoverable } from "./frame/Recoverable.tsx";
import { linkTo, useRoute, type View } from "./frame/routes.ts";
import { Shortcuts } from "./frame/Shortcuts.tsx";
import { Notifications } from "./Notifications.tsx";
import { Outbox } from "./Outbox.tsx";
import { Compose, ComposeContext, type Subject } from "./posts/Compose.tsx";
import { Feed } from "./posts/Feed.tsx";
import { Why } from "./posts/Why.tsx";
import { Search } from "./Search.tsx";

// The first feed needs none of these.
const Admission = lazy(() => import("./identity/Admission.tsx"));
const Profile = lazy(() => import("./Profile.tsx"));
const Settings = lazy(() => import("./identity/Settings.tsx"));
const Welcome = lazy(() => import("./identity/Welcome.tsx"));

const CONTENT: Record<View, (subject: string) => ReactNode> = {
  home: () => <Feed kind={FeedKind.HOME} empty={<a href={linkTo("public")}>{t.feed.emptyHome}</a>} />,
  public: () => <Feed kind={FeedKind.PUBLIC} />,
  search: (query) => <Search query={query} />,
  notifications: () => <Notifications />,
  person: (did) => <Profile did={did} />,
  post: (id) => <Feed kind={FeedKind.THREAD} subject={id} />,
  why: (id) => <Why id={id} />,
  outbox: () => <Outbox />,
  settings: () => <Settings />,
};

export function App() {
  const [isAdmitted, setAdmitted] = useState(device.session?.isAdmitted);
  const page = isAdmitted ? <Workspace />
    : device.session ? <Admission onAdmitted={() => setAdmitted(true)} />
    : <Welcome />;
  return <Recoverable><Suspense>{page}</Suspense></Recoverable>;
}

function Workspace() {
  const { view, subject } = useRoute();
  const [composing, setComposing] = useState<Subject>();
  const [showsShortcuts, setShowsShortcuts] = useState(false);
  const compose = useCallback(() => setComposing({}), []);
  return (
    <ComposeContext value={setComposing}>
      <Button onClick={() => document.querySelector("h1")!.focus()} className="fixed start-2 top-2 z-40 not-focus:-translate-y-20">
        {t.skip}
      </Button>
      <div className="mx-auto flex max-w-4xl">
        <Navigation compose={compose} showShortcuts={() => setShowsShortcuts(true)} />
        <main key={`${view} ${subject}`} className="flex min-h-dvh min-w-0 grow flex-col gap-4 p-4 pb-36 md:border-x md:px-6">
          <Heading title={t.views[view]} />
          <Recoverable><Suspense>{CONTENT[view](subject)}</Suspense></Recoverable>
        </main>
      </div>
      <Notices />
      <Compose subject={composing} onClose={() => setComposing(undefined)} />
      <Shortcuts isOpen={showsShortcuts} setOpen={setShowsShortcuts} compose={compose} />
    </ComposeContext>
  );
}

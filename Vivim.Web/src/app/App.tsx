import { KeyRound, MapPinOff } from "lucide-react";
import { lazy, type ReactNode, Suspense } from "react";
import { Redirect, Route, Switch, useLocation } from "wouter";
import { getViewer } from "../device/device.ts";
import { useStore } from "../device/store.ts";
import { connection } from "../node/chain.ts";
import { NotificationsPage } from "../notifications/NotificationsPage.tsx";
import { OutboxPage } from "../outbox/OutboxPage.tsx";
import { FollowsPage } from "../people/FollowsPage.tsx";
import { FriendsPage } from "../people/FriendsPage.tsx";
import { ProfilePage } from "../people/ProfilePage.tsx";
import { HomePage, PublicPage } from "../posts/FeedPages.tsx";
import { isPostId } from "../posts/queries.ts";
import { ThreadPage } from "../posts/ThreadPage.tsx";
import { isDid } from "../protocol/did.ts";
import { SearchPage } from "../search/SearchPage.tsx";
import { EmptyState } from "../ui/list.tsx";
import { ErrorBoundary } from "./ErrorBoundary.tsx";
import { OtherChainScreen } from "./OtherChainScreen.tsx";
import { Page } from "./Page.tsx";
import { SettingsPage } from "./SettingsPage.tsx";
import { Shell } from "./Shell.tsx";
import { AccountLinks } from "./SignInPrompt.tsx";

// The social views are not lazy, because they must open while the node is down.
const JoinPage = lazy(() => import("../identity/JoinPage.tsx"));
const SignInPage = lazy(() => import("../identity/SignInPage.tsx"));
const OperatePage = lazy(() => import("../operate/OperatePage.tsx"));

/** Chooses the page for the address. */
export function App(): ReactNode {
  const [path] = useLocation();
  if (useStore(connection) === "other-chain") return <OtherChainScreen />;
  return (
    <ErrorBoundary resetKey={path}>
      <Suspense>
        <Switch>
          <Route path="/join">
            <JoinPage />
          </Route>
          <Route path="/sign-in/*?">
            <SignInPage />
          </Route>
          <Route path="/operate/*?">
            <OperatePage />
          </Route>
          <Route>
            <Shell>
              <SocialRoutes />
            </Shell>
          </Route>
        </Switch>
      </Suspense>
    </ErrorBoundary>
  );
}

function SocialRoutes(): ReactNode {
  const viewer = getViewer();
  const requireAccount = (page: ReactNode) => (viewer ? page : <AccountNeededPage />);
  return (
    <Switch>
      <Route path="/">{viewer ? <HomePage /> : <PublicPage />}</Route>
      <Route path="/public" component={PublicPage} />
      <Route path="/search/:tab?">{({ tab }) => <SearchPage tab={tab === "posts" ? "posts" : "people"} />}</Route>
      <Route path="/post/:id">{({ id }) => (isPostId(id) ? <ThreadPage key={id} id={id} /> : <NotFoundPage />)}</Route>
      <Route path="/profile/:did/:list?">{({ did, list }) => renderProfile(did, list)}</Route>
      <Route path="/profile">{requireAccount(<Redirect to={`/profile/${viewer}`} replace />)}</Route>
      <Route path="/notifications">{requireAccount(<NotificationsPage />)}</Route>
      <Route path="/friends/:tab?">{({ tab }) => requireAccount(<FriendsPage tab={tab} />)}</Route>
      <Route path="/outbox">{requireAccount(<OutboxPage />)}</Route>
      <Route path="/settings" component={SettingsPage} />
      <Route component={NotFoundPage} />
    </Switch>
  );
}

function renderProfile(segment: string, list: string | undefined): ReactNode {
  // Some programs escape the colons of a shared link.
  const did = segment.replace(/%3a/gi, ":");
  if (!isDid(did)) return <NotFoundPage />;
  if (list === "followers" || list === "following") return <FollowsPage did={did} list={list} />;
  return list ? <NotFoundPage /> : <ProfilePage key={did} did={did} />;
}

function NotFoundPage(): ReactNode {
  return (
    <Page title="Not found" hasBack>
      <EmptyState icon={MapPinOff} title="There is no such page">
        The link may be mistyped or cut short.
      </EmptyState>
    </Page>
  );
}

function AccountNeededPage(): ReactNode {
  return (
    <Page title="Not signed in">
      <EmptyState icon={KeyRound} title="You need an account for this page" action={<AccountLinks />} />
    </Page>
  );
}

import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { lazy, type ReactNode, Suspense } from "react";
import { Route, Switch, useLocation } from "wouter";
import { getViewer, lostCheckpoint } from "../device/device.ts";
import { useStore } from "../device/store.ts";
import { UpdateNotice } from "../install/UpdateNotice.tsx";
import { connection } from "../node/chain.ts";
import { OutboxPage } from "../outbox/OutboxPage.tsx";
import { HomePage, PublicPage } from "../posts/FeedPages.tsx";
import { preloadMenus } from "../ui/dropdown-menu.tsx";
import { ErrorBoundary } from "./ErrorBoundary.tsx";
import { OtherChainScreen } from "./OtherChainScreen.tsx";
import { Shell } from "./Shell.tsx";
import { ChatView } from "./chat-view.ts";

const loadSecondaryRoutes = () => import("./SecondaryRoutes.tsx").catch(throwLoadError);

// Feeds and the outbox are not lazy, because they must open while the node is down.
const SecondaryRoutes = lazy(loadSecondaryRoutes);
const JoinPage = lazy(() => import("../identity/JoinPage.tsx").catch(throwLoadError));
const SignInPage = lazy(() => import("../identity/SignInPage.tsx").catch(throwLoadError));
const ConnectPage = lazy(() => import("../connect/ConnectPage.tsx").catch(throwLoadError));
const OperatePage = lazy(() => import("../operate/OperatePage.tsx").catch(throwLoadError));
const OtherBranchScreen = lazy(() => import("./OtherBranchScreen.tsx").catch(throwLoadError));

/** Fetches the other social views and the menus at the user's first input, so that they are there before they open. */
export function preloadOnInput(): void {
  for (const type of ["pointerdown", "wheel", "keydown"]) {
    addEventListener(type, preload, { once: true, passive: true });
  }
}

function preload(): void {
  preloadMenus();
  loadSecondaryRoutes().catch(console.warn);
}

/** Chooses the page for the address. */
export function App(): ReactNode {
  const [path] = useLocation();
  const lost = useStore(lostCheckpoint);
  if (useStore(connection) === "other-chain") return <OtherChainScreen />;
  return (
    <ErrorBoundary resetKey={path}>
      <UpdateNotice />
      <Suspense>
        <Switch>
          {lost && (
            <Route>
              <OtherBranchScreen lost={lost} />
            </Route>
          )}
          <Route path="/join">
            <JoinPage />
          </Route>
          <Route path="/sign-in/*?">
            <SignInPage />
          </Route>
          <Route path="/connect">
            <ConnectPage />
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
  return (
    <Switch>
      <Route path="/">{getViewer() ? <HomePage /> : <PublicPage />}</Route>
      <Route path="/public" component={PublicPage} />
      <Route path="/outbox" component={OutboxPage} />
      {getViewer() && <Route path="/chat/:target?">{({ target }) => <ChatView segment={target} />}</Route>}
      <Route component={SecondaryRoutes} />
    </Switch>
  );
}

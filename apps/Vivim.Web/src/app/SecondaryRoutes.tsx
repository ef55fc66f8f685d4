import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { parseDid } from "@vivim/client/internal/protocol/did.ts";
import { isTag } from "@vivim/client/internal/protocol/hashtags.ts";
import { parsePostId } from "@vivim/client/internal/protocol/pasted.ts";
import { KeyRound } from "lucide-react";
import { lazy, type ReactNode } from "react";
import { Redirect, Route, Switch } from "wouter";
import { getViewer } from "../device/device.ts";
import { NotificationsPage } from "../notifications/NotificationsPage.tsx";
import { FollowsPage } from "../people/FollowsPage.tsx";
import { FriendsPage } from "../people/FriendsPage.tsx";
import { ProfilePage } from "../people/ProfilePage.tsx";
import { ThreadPage } from "../posts/ThreadPage.tsx";
import { SearchPage } from "../search/SearchPage.tsx";
import { TagPage } from "../tags/TagPage.tsx";
import { EmptyState } from "../ui/list.tsx";
import { NotFoundPage } from "./NotFoundPage.tsx";
import { Page } from "./Page.tsx";
import { SettingsPage } from "./SettingsPage.tsx";
import { AccountLinks } from "./SignInPrompt.tsx";

const BookmarksPage = lazy(() => import("../sync/BookmarksPage.tsx").catch(throwLoadError));
const GovernPage = lazy(() => import("../govern/GovernPage.tsx").catch(throwLoadError));
const LabelsPage = lazy(() => import("../moderation/LabelsPage.tsx").catch(throwLoadError));
const TakedownsPage = lazy(() => import("../moderation/TakedownsPage.tsx").catch(throwLoadError));

/** The views that the first feed does not need. They load together, as one file. */
export default function SecondaryRoutes(): ReactNode {
  const viewer = getViewer();
  const requireAccount = (page: ReactNode) => (viewer ? page : <AccountNeededPage />);
  return (
    <Switch>
      <Route path="/post/:id">{({ id }) => renderThread(id)}</Route>
      <Route path="/search/:tab?">{({ tab }) => <SearchPage tab={tab === "posts" ? "posts" : "people"} />}</Route>
      <Route path="/tag/:tag">{({ tag }) => (isTag(tag) ? <TagPage key={tag} tag={tag} /> : <NotFoundPage />)}</Route>
      <Route path="/profile/:did/:list?">{({ did, list }) => renderProfile(did, list)}</Route>
      <Route path="/profile">{requireAccount(<Redirect to={`/profile/${viewer}`} replace />)}</Route>
      <Route path="/notifications">{requireAccount(<NotificationsPage />)}</Route>
      <Route path="/notifications/labels">{requireAccount(<LabelsPage />)}</Route>
      <Route path="/notifications/takedowns">{requireAccount(<TakedownsPage />)}</Route>
      <Route path="/friends/:tab?">{({ tab }) => requireAccount(<FriendsPage tab={tab} />)}</Route>
      <Route path="/bookmarks">{requireAccount(<BookmarksPage />)}</Route>
      <Route path="/chat/:target?" component={AccountNeededPage} />
      <Route path="/govern/:segment?">{({ segment }) => <GovernPage segment={segment} />}</Route>
      <Route path="/settings" component={SettingsPage} />
      <Route component={NotFoundPage} />
    </Switch>
  );
}

function renderThread(segment: string): ReactNode {
  const id = parsePostId(segment);
  return id ? <ThreadPage key={id} id={id} /> : <NotFoundPage />;
}

function renderProfile(segment: string, list: string | undefined): ReactNode {
  // Some programs escape the colons of a shared link.
  const did = parseDid(segment.replace(/%3a/gi, ":"));
  if (!did) return <NotFoundPage />;
  if (list === "followers" || list === "following") return <FollowsPage did={did} list={list} />;
  return list ? <NotFoundPage /> : <ProfilePage key={did} did={did} />;
}

function AccountNeededPage(): ReactNode {
  return (
    <Page title="Not signed in">
      <EmptyState icon={KeyRound} title="You need an account for this page" action={<AccountLinks />} />
    </Page>
  );
}

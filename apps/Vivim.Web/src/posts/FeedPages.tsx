import { FeedKind } from "@vivim/client/protos/social_pb.js";
import { Feather, Image, UsersRound } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { Page } from "../app/Page.tsx";
import { openComposer } from "../compose/Composer.tsx";
import { getViewer } from "../device/device.ts";
import { Avatar } from "../people/Avatar.tsx";
import { Button } from "../ui/button.tsx";
import { EmptyState } from "../ui/list.tsx";
import { Feed } from "./Feed.tsx";

/** The posts of the user, and of the people whom the user follows. */
export function HomePage(): ReactNode {
  const actions = (
    <div className="flex flex-wrap justify-center gap-2">
      <Button asChild>
        <Link href="/search">Find people</Link>
      </Button>
      <Button asChild variant="secondary">
        <Link href="/public">Read all posts</Link>
      </Button>
    </div>
  );
  const empty = (
    <EmptyState icon={UsersRound} title="Nothing here yet" action={actions}>
      Your posts appear here, with those of the people you follow.
    </EmptyState>
  );
  return (
    <Page title="Home">
      <ComposePrompt />
      <Feed kind={FeedKind.HOME} empty={empty} />
    </Page>
  );
}

/** Everybody's posts. */
export function PublicPage(): ReactNode {
  const empty = (
    <EmptyState icon={Feather} title="No posts yet">
      The first post on this chain could be yours.
    </EmptyState>
  );
  return (
    <Page title="Public">
      <ComposePrompt />
      <Feed kind={FeedKind.PUBLIC} empty={empty} />
    </Page>
  );
}

function ComposePrompt(): ReactNode {
  const viewer = getViewer();
  if (!viewer) return null;
  return (
    <button
      type="button"
      onClick={() => openComposer({ kind: "new" })}
      className="flex w-full items-center gap-3 border-b px-4 py-3 text-base text-muted-foreground -outline-offset-2 hover:bg-muted/50 max-sm:hidden"
    >
      <Avatar did={viewer} />
      Share something
      <Image className="ms-auto me-1 size-5" />
    </button>
  );
}

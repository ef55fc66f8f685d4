import { useState } from "react";
import { type Notification, PreferenceKind } from "../gen/vivim/v1/social_pb.js";
import { social } from "../node/clients.ts";
import { orCopy } from "../node/copies.ts";
import { t } from "../strings.ts";
import { Button } from "../ui/button.tsx";
import { useLoaded } from "./frame/hooks.ts";
import { Problem } from "./frame/Problem.tsx";
import { linkTo } from "./frame/routes.ts";
import { Excerpt } from "./posts/Excerpt.tsx";
import { Name } from "./posts/Name.tsx";

const PAGE_SIZE = 20;

/** To see the first page marks everything as read. */
async function read(pageToken: string) {
  const page = await orCopy(`notifications ${pageToken}`, () => social.listNotifications({ pageToken, pageSize: PAGE_SIZE }));
  const newest = pageToken ? undefined : page.notifications[0];
  if (newest && !newest.isRead) {
    social.setPreference({ kind: PreferenceKind.READ, name: "notifications", value: newest.cursor }).catch(console.warn);
  }
  return page;
}

/** One page, and the pages after it once the person asks for them. */
export function Notifications({ pageToken = "" }: { pageToken?: string }) {
  const { value: page, error } = useLoaded(() => read(pageToken), [pageToken]);
  const [showsMore, setShowsMore] = useState(false);
  if (!page) return error ? <Problem error={error} /> : <p>{t.loading}</p>;
  return (
    <>
      {!pageToken && page.notifications.length === 0 && <p>{t.notifications.empty}</p>}
      {page.notifications.slice(0, PAGE_SIZE).map((one, i) => <Item key={one.cursor} item={one} takesFocus={!!pageToken && i === 0} />)}
      {showsMore ? <Notifications pageToken={page.nextPageToken} />
        : page.nextPageToken && <Button variant="outline" onClick={() => setShowsMore(true)}>{t.feed.showMore}</Button>}
    </>
  );
}

const focus = (article: HTMLElement | null) => article?.focus();

const Item = ({ item, takesFocus }: { item: Notification; takesFocus: boolean }) => (
  <article ref={takesFocus ? focus : undefined} tabIndex={-1} className="grid grid-cols-1 gap-2 border-b pb-4">
    <p>
      {!item.isRead && <strong className="me-2 text-primary">{t.notifications.new}</strong>}
      <a href={linkTo("person", item.actor)}><Name did={item.actor} /></a> {t.notifications.kinds[item.kind]}
    </p>
    {item.post && <Excerpt id={item.post} />}
  </article>
);

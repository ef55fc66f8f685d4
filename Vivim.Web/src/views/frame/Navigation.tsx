import { Bell, Globe, House, Keyboard, Search, SquarePen, User, Waypoints } from "lucide-react";
import { useEffect, useState } from "react";
import { me } from "../../device/device.ts";
import { listen } from "../../device/tabs.ts";
import { social } from "../../node/clients.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { useLoaded } from "./hooks.ts";
import { linkTo, useRoute } from "./routes.ts";

const ICONS = { home: House, public: Globe, search: Search, notifications: Bell, network: Waypoints, person: User };

/** A flood of reactions must not become a flood of calls, so the question rests while the answer is yes. */
function useHasUnread(view: string): boolean {
  const [asked, setAsked] = useState(0);
  const hasUnread = useLoaded(async () => {
    return view !== "notifications" && (await social.listNotifications({ pageSize: 1 })).notifications.some(({ isRead }) => !isRead);
  }, [view === "notifications", asked]).value;
  useEffect(() => (hasUnread ? undefined : listen("notified", () => setAsked(Math.floor(performance.now() / 5_000) + 1))), [hasUnread]);
  return hasUnread ?? false;
}

/** A bar under the thumb on a phone, and a column beside the view on a wide screen. */
export function Navigation({ compose, showShortcuts }: { compose: () => void; showShortcuts: () => void }) {
  const { view, subject } = useRoute();
  const hasUnread = useHasUnread(view);
  const link = "relative flex min-h-14 items-center justify-center gap-3 rounded-lg text-muted-foreground hover:bg-muted "
    + "md:min-h-11 md:justify-start md:px-3 aria-[current=page]:font-bold aria-[current=page]:text-primary "
    + "max-md:aria-[current=page]:rounded-none max-md:aria-[current=page]:border-t-2 aria-[current=page]:border-primary";
  return (
    <nav aria-label={t.navigation} className={"fixed inset-x-0 bottom-0 z-20 border-t bg-background "
      + "md:sticky md:top-0 md:flex md:h-dvh md:w-56 md:shrink-0 md:flex-col md:gap-4 md:border-0 md:p-4"}>
      <p className="flex items-center gap-3 px-2 text-xl font-bold max-md:hidden"><img src="/icon.svg" alt="" className="size-8" />VIVIM</p>
      <ul className="flex md:flex-col">
        {(Object.keys(ICONS) as (keyof typeof ICONS)[]).map((name) => {
          const [Icon, own] = [ICONS[name], name === "person" ? me().did : ""];
          return (
            <li key={name} className="grow">
              <a href={linkTo(name, own)} aria-current={view === name && (!own || subject === own) ? "page" : undefined} className={link}>
                <Icon className="size-6 shrink-0" />
                <span className="max-md:sr-only">{t.views[name]}</span>
                {name === "notifications" && hasUnread && (
                  <span
                    role="img"
                    aria-label={t.notifications.unread}
                    className="size-2 rounded-full border-4 border-primary max-md:-ms-4"
                  />
                )}
              </a>
            </li>
          );
        })}
      </ul>
      <Button
        onClick={compose}
        aria-keyshortcuts="n"
        className="max-md:fixed max-md:end-3 max-md:bottom-17 max-md:size-14 max-md:shadow-lg"
      >
        <SquarePen /><span className="max-md:sr-only">{t.compose.open}</span>
      </Button>
      <Button variant="ghost" onClick={showShortcuts} className="mt-auto max-md:hidden"><Keyboard />{t.shortcuts.title}</Button>
    </nav>
  );
}

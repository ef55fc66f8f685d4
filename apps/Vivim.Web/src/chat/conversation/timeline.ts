// What an open conversation has loaded, where it is scrolled to, and what that marks as read.
import { keepPreviousData, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { markRead } from "@vivim/client/internal/messages/history.ts";
import { findEnd, listUnread, type MessageWindow, readWindow } from "@vivim/client/internal/messages/window.ts";
import { type RefCallback, useCallback, useEffect, useMemo, useRef, useState } from "react";
import { navigate, useSearch } from "wouter/use-browser-location";
import { getMessageDevice } from "../../messages/device.ts";
import { findPlace, getChatHref } from "../address.ts";
import { arrangeRows, type Row } from "./layout.ts";
import { Scroller } from "./scroller.ts";

/** The state of a conversation's log. */
export type Timeline = {
  query: UseQueryResult<MessageWindow>;
  rows: Row[];
  /** How many messages were unread below the divider. */
  dividerCount: number;
  isFollowing: boolean;
  logRef: RefCallback<HTMLElement>;
  loadEarlier: () => void;
  /** Scrolls to the end, which reads all. */
  showEnd: () => void;
  removeDivider: () => void;
};

const PAGE_SIZE = 50;

/** With its anchor, a conversation opens on one page. */
const FIRST_SPAN = { earlier: PAGE_SIZE - 1, later: 2 * PAGE_SIZE };

/** Each mark makes all views read again, so those of one scroll go together. */
const MARK_PAUSE_MS = 300;

const NONE: Row[] = [];

/** Opens a conversation at the message that the address names, or at the first unread one, or at its end. */
export function useTimeline(id: string): Timeline {
  const place = findPlace(useSearch());
  const anchor = useRef(place);
  const [span, setSpan] = useState({ ...FIRST_SPAN, moves: 0 });
  const [isFollowing, setFollowing] = useState(true);
  const query = useQuery({
    queryKey: ["messages", "window", id, span],
    async queryFn({ signal }) {
      const asked = anchor.current;
      const window = await readWindow(getMessageDevice(), id, { ...span, anchor: asked });
      // The window stays where it has opened, however the marks move on.
      if (!signal.aborted && anchor.current === asked) anchor.current = window.anchor;
      return window;
    },
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const { data } = query;
  const { divider, removeDivider } = useDivider(data, isFollowing);
  const rows = useMemo(() => (data ? arrangeRows(data, divider?.id) : NONE), [data, divider?.id]);

  const latest = useRef({ data, span });
  useEffect(() => {
    latest.current = { data, span };
  });
  const [scroller] = useState(() => {
    const mark = createMarker(id);
    return new Scroller({
      onFollowing: setFollowing,
      onSeen: mark,
      onNearCut() {
        const later = (latest.current.data?.laterCount ?? 0) + 2 * PAGE_SIZE;
        setSpan((old) => (old.later < later ? { ...old, later } : old));
      },
    });
  });

  const moveTo = useCallback((sequence: bigint | undefined) => {
    anchor.current = sequence;
    setSpan(({ moves }) => ({ ...FIRST_SPAN, moves: moves + 1 }));
  }, []);

  useEffect(() => {
    if (place === undefined) return;
    if (!latest.current.data?.messages.some(({ sequence }) => sequence === place)) moveTo(place);
    scroller.show(place);
    navigate(getChatHref(id), { replace: true });
  }, [id, place, moveTo, scroller]);

  async function showEnd(): Promise<void> {
    scroller.show("end");
    if (data?.hasLater) moveTo(await findEnd(getMessageDevice(), id));
    if (data?.unread.length) await markRead(getMessageDevice(), id, data.unread);
  }

  return {
    query,
    rows,
    dividerCount: divider?.count ?? 0,
    isFollowing,
    logRef: useCallback((log: HTMLElement) => scroller.attach(log), [scroller]),
    loadEarlier: () => setSpan((old) => ({ ...old, earlier: old.earlier + PAGE_SIZE })),
    showEnd: () => void showEnd().catch(console.warn),
    removeDivider,
  };
}

type Divider = { id: string; count: number };

/** The divider stays when its messages are read. One message that arrives in front of the user's eyes gets none. */
function useDivider(
  data: MessageWindow | undefined,
  isFollowing: boolean,
): { divider: Divider | undefined; removeDivider: () => void } {
  const [state, setState] = useState<{ data?: MessageWindow; divider?: Divider }>({});
  if (data && data !== state.data) {
    const [first] = data.unread;
    const before = new Set(state.data?.unread.map(({ id }) => id));
    const added = data.unread.filter(({ id }) => !before.has(id)).length;
    const isWatched = state.data?.anchor !== undefined && isFollowing && !document.hidden && added === 1;
    let { divider } = state;
    if (first && !before.has(first.id) && !isWatched) divider = { id: first.id, count: data.unread.length };
    else if (divider && added > 0 && !isWatched) divider = { ...divider, count: divider.count + added };
    setState({ data, divider });
  }
  return { divider: state.divider, removeDivider: () => setState(({ data }) => ({ data })) };
}

/** The first mark is stored at once, so that a message in an open chat hardly shows as unread elsewhere. */
function createMarker(conversation: string): (ids: string[]) => void {
  const waiting: string[] = [];
  let isBusy = false;

  async function drain(): Promise<void> {
    isBusy = true;
    while (waiting.length > 0) {
      const ids = waiting.splice(0);
      const seen = (await listUnread(getMessageDevice(), conversation)).filter(({ id }) => ids.includes(id));
      if (seen.length > 0) await markRead(getMessageDevice(), conversation, seen);
      await new Promise((resolve) => setTimeout(resolve, MARK_PAUSE_MS));
    }
  }

  return (ids) => {
    waiting.push(...ids);
    if (isBusy) return;
    void drain()
      .catch(console.warn)
      .finally(() => (isBusy = false));
  };
}

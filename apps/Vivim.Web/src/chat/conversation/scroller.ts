// Decides where a conversation is scrolled to, and tells which unread messages have come into sight. It follows the
// document and not React, because pictures, fonts and a phone's keyboard move the messages too.

/** What the scroller reports. */
export type ScrollEvents = {
  /** Names each unread message once. */
  onSeen: (ids: string[]) => void;
  onFollowing: (isFollowing: boolean) => void;
  /** The end of what is loaded is near, and is not the conversation's. */
  onNearCut: () => void;
};

/** So close to the end counts as there. */
const END_PX = 24;

/** The divider leaves room for a line of what came before. */
const CONTEXT_PX = 40;

const bottomOf = (row: HTMLElement) => row.offsetTop + row.offsetHeight;

/**
 * The rows of the log have `data-id` and `data-order`, and may have `data-unread`, `data-divider` and `data-cut`.
 * At the end it follows new messages, but lets no unread one leave at the top. Elsewhere it keeps the place.
 */
export class Scroller {
  readonly #events: ScrollEvents;
  readonly #seen = new Set<string>();
  #log: HTMLElement | undefined;
  #isFollowing = true;
  #top = 0;
  /** The first row in sight. Safari has no scroll anchoring of its own. */
  #anchor: { id: string; bottom: number } | undefined;
  #target: bigint | "end" | undefined;

  constructor(events: ScrollEvents) {
    this.#events = events;
  }

  /** Begins to watch a log, whose one child holds the rows. Returns a function that ends it. */
  attach(log: HTMLElement): () => void {
    this.#log = log;
    const update = () => this.#update();
    const stop = new AbortController();
    const sizes = new ResizeObserver(update);
    const changes = new MutationObserver(update);
    for (const element of [log, ...log.children]) sizes.observe(element);
    changes.observe(log, { subtree: true, childList: true, attributeFilter: ["data-id", "data-unread", "data-cut"] });
    log.addEventListener("scroll", () => this.#handleScroll(log), { signal: stop.signal, passive: true });
    document.addEventListener("visibilitychange", update, { signal: stop.signal });
    return () => {
      stop.abort();
      sizes.disconnect();
      changes.disconnect();
      this.#log = undefined;
    };
  }

  /** Scrolls to the message of a sequence or to the conversation's end, as soon as that is loaded. */
  show(target: bigint | "end"): void {
    this.#target = target;
    this.#update();
  }

  #handleScroll(log: HTMLElement): void {
    // This class has caused the event itself.
    if (log.scrollTop === this.#top) return;
    this.#isFollowing = false;
    this.#settle(log, listRows(log));
  }

  #update(): void {
    const log = this.#log;
    if (!log) return;
    const rows = listRows(log);
    // The event of the user's scrolling may still be to come.
    if (log.scrollTop < this.#top - 1 && !isAtEnd(log)) this.#isFollowing = false;
    const anchor = rows.find(({ dataset }) => dataset.id === this.#anchor?.id);
    const shift = anchor && this.#anchor ? bottomOf(anchor) - this.#anchor.bottom : 0;
    if (shift !== 0) log.scrollTop += shift;
    if (this.#target !== undefined) this.#seek(log, rows);
    else if (this.#isFollowing) this.#follow(log, rows);
    this.#settle(log, rows);
  }

  #seek(log: HTMLElement, rows: HTMLElement[]): void {
    this.#isFollowing = false;
    const isEnd = this.#target === "end";
    const row = rows.find(({ dataset }) => dataset.order === `${this.#target}`);
    if (isEnd ? isCut(rows) : !row) return;
    this.#target = undefined;
    log.scrollTop = row ? row.offsetTop - log.clientHeight / 3 : log.scrollHeight;
    row?.animate(
      { backgroundColor: ["color-mix(in srgb, var(--color-primary) 25%, transparent)", "transparent"] },
      2_000,
    );
  }

  #follow(log: HTMLElement, rows: HTMLElement[]): void {
    const { scrollTop } = log;
    const first = rows.find((row) => this.#isUnseen(row) && ("divider" in row.dataset || row.offsetTop >= scrollTop));
    log.scrollTop = first ? first.offsetTop - CONTEXT_PX : log.scrollHeight;
  }

  #settle(log: HTMLElement, rows: HTMLElement[]): void {
    const { scrollTop: top, clientHeight: height } = log;
    this.#top = top;
    this.#isFollowing = this.#target === undefined && isAtEnd(log) && (this.#isFollowing || !isCut(rows));
    this.#events.onFollowing(this.#isFollowing);
    const first = rows.find((row) => bottomOf(row) > top);
    this.#anchor = first && { id: first.dataset.id ?? "", bottom: bottomOf(first) };
    if (this.#target !== undefined) return;
    if (isCut(rows) && log.scrollHeight - top < 2 * height) this.#events.onNearCut();
    if (document.hidden) return;

    // Of a tall message, half a screen is enough.
    const isInSight = (row: HTMLElement) =>
      bottomOf(row) > top && Math.min(bottomOf(row), row.offsetTop + height / 2) <= top + height + END_PX / 2;
    const ids = rows.filter((row) => this.#isUnseen(row) && isInSight(row)).map(({ dataset }) => dataset.id ?? "");
    for (const id of ids) this.#seen.add(id);
    if (ids.length > 0) this.#events.onSeen(ids);
  }

  #isUnseen({ dataset }: HTMLElement): boolean {
    return "unread" in dataset && !this.#seen.has(dataset.id ?? "");
  }
}

function listRows(log: HTMLElement): HTMLElement[] {
  return [...log.querySelectorAll<HTMLElement>("[data-order]")];
}

function isCut(rows: HTMLElement[]): boolean {
  return rows.at(-1)?.dataset.cut !== undefined;
}

function isAtEnd({ scrollHeight, scrollTop, clientHeight }: HTMLElement): boolean {
  return scrollHeight - scrollTop - clientHeight < END_PX;
}

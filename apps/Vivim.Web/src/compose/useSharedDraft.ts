// The composer's draft, whose text also lives on the user's other devices.
import { useEffect, useEffectEvent, useRef, useState } from "react";
import { subscribe } from "../device/tabs.ts";
import { getCachedName } from "../people/queries.ts";
import { splitWarning } from "../posts/content-warning.ts";
import { requestSync } from "../sync/background.ts";
import { followDraft, isShared, saveDraft, toSharedText, type Versions } from "../sync/drafts.ts";
import { decodeMentions, encodeMentions } from "../text/mentions.ts";
import { readDraft } from "./drafts.ts";
import {
  type ComposeTarget,
  createDraft,
  type DraftText,
  getDraftKey,
  NO_AUDIENCE,
  type PostDraft,
} from "./post-draft.ts";
import { type Part, textPart } from "./rebase.ts";
import { picturesPart, type Revision, useStoredRevision } from "./useRevision.ts";

/** `others` are the texts that compete with the draft's own. */
export type SharedDraft = Revision<PostDraft> & {
  others: string[];
  take: (text: string) => void;
  dismiss: (text: string) => void;
  /** From now on, no other device's text takes the place of this one. Typing does the same. */
  hold: () => void;
};

/** Each operation carries the whole text, so only a real pause makes an operation. */
const PAUSE_MS = 5_000;

/** What an edit replaces. */
const PARTS: Part<PostDraft>[] = [
  { label: "text", fields: ["text", "mentions"], spell: encodeMentions, show: ({ text }) => text },
  textPart("content warning", "warning"),
  picturesPart("choice of files"),
  {
    label: "link's card",
    fields: ["cardChoice"],
    spell: ({ cardChoice }) => JSON.stringify([cardChoice?.link, cardChoice?.card?.title]),
    show: ({ cardChoice }) => cardChoice?.card?.title ?? "",
  },
];

/** As `useStoredRevision`. It synchronises when the composer opens and closes, and after a pause in typing. */
export function useSharedDraft(target: ComposeTarget): SharedDraft {
  const key = getDraftKey(target);
  const parts = target.kind === "edit" ? PARTS : [];
  const { draft, update, discard, conflicts } = useStoredRevision(key, createDraft(target), parts);
  const [rivals, setRivals] = useState<string[]>([]);
  // The text that `take` has replaced, so that a slip can be undone.
  const [displaced, setDisplaced] = useState<string>();
  const isHeld = useRef(false);
  const pause = useRef<number>(undefined);
  const text = toSharedText(draft);
  const others = [...new Set([...rivals, displaced ?? ""])].filter((other) => other && other !== text);

  /** Only the text travels, so nothing says for whom it is meant. */
  function toFields(shared: string, current: PostDraft): Partial<PostDraft> {
    const isBlank = !shared && current.pictures.length === 0;
    const kept = isBlank && current.audience === NO_AUDIENCE ? "public" : current.audience;
    return {
      ...(shared ? toEditable(shared) : { text: "", warning: createDraft(target).warning }),
      audience: shared && target.kind === "new" ? NO_AUDIENCE : kept,
    };
  }

  const follow = useEffectEvent(({ texts, base, isCurrent }: Versions) => {
    const [winner = ""] = texts;
    const follows = isCurrent && !isHeld.current;
    if (follows && (winner !== text || winner !== base)) {
      // Another tab may have written it, and then its audience is known.
      const stored = { ...createDraft(target), ...readDraft(key) };
      update(winner === base ? stored : (current) => toFields(winner, current));
    }
    setRivals(texts.filter((other) => other !== (follows ? winner : base)));
  });

  useEffect(() => {
    if (!isShared(key)) return;
    let isOpen = true;
    const refresh = () => followDraft(key, (versions) => isOpen && follow(versions)).catch(console.warn);
    const unsubscribe = subscribe("replicaChanged", refresh);
    share(key);
    void refresh();
    return () => {
      isOpen = false;
      unsubscribe();
      clearTimeout(pause.current);
      share(key);
    };
  }, [key]);

  return {
    draft,
    conflicts,
    others,
    update(change) {
      update(change);
      if (!("text" in change || "warning" in change) || !isShared(key)) return;
      isHeld.current = true;
      clearTimeout(pause.current);
      pause.current = window.setTimeout(() => share(key), PAUSE_MS);
    },
    discard() {
      isHeld.current = true;
      discard();
      if (isShared(key)) share(key, rivals);
    },
    take(other) {
      isHeld.current = true;
      setDisplaced(text);
      update((current) => toFields(other, current));
      share(key, [other]);
    },
    dismiss(other) {
      if (other === displaced) setDisplaced(undefined);
      share(key, [other]);
    },
    hold() {
      isHeld.current = true;
    },
  };
}

/** Saves at once, since a synchronisation may have to wait for an earlier one. */
function share(key: string, dropped?: string[]): void {
  saveDraft(key, dropped).catch(console.warn);
  void requestSync();
}

/** Shows the warning in its field and mentions by name, unless that would change the text and so count as an edit. */
function toEditable(shared: string): DraftText {
  const { warning, body } = splitWarning(shared);
  const forms = [
    { ...decodeMentions(body, getCachedName), warning },
    { text: body, mentions: {}, warning },
  ];
  return forms.find((form) => toSharedText(form) === shared) ?? { text: shared, mentions: {}, warning: "" };
}

import { useEffect, useState } from "react";
import { database } from "../../device/database.ts";
import { t } from "../../strings.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Table } from "../../ui/table.tsx";
import { go } from "./routes.ts";

/** Moves the focus among the posts or notifications of a view. */
function step(by: 1 | -1): void {
  const articles = [...document.querySelectorAll<HTMLElement>("main article")];
  const present = articles.findIndex((article) => article.contains(document.activeElement));
  (present < 0 ? articles.find((article) => article.getBoundingClientRect().top >= 0) : articles[present + by])?.focus();
}

/** Presses the controls that declare a key: those of the focused post, or else those of the view. */
function press(key: string): void {
  const within = document.activeElement?.closest("article, figure") ?? document.querySelector("main");
  for (const control of within?.querySelectorAll<HTMLElement>(`[aria-keyshortcuts="${key}"]`) ?? []) control.click();
}

const inPost = (key: string) => () => document.activeElement?.closest("article") && press(key);

type Props = { isOpen: boolean; setOpen: (isOpen: boolean) => void; compose: () => void };

/** The keys, and the dialog that lists them. WCAG 2.2 §2.1.4 demands that a person can turn them off. */
export function Shortcuts({ isOpen, setOpen, compose }: Props) {
  const [areOn, setOn] = useState(true);
  useEffect(() => void database().then(async (db) => setOn((await db.get("switches", "shortcuts")) ?? true)), []);

  useEffect(() => {
    const actions: Record<string, () => unknown> = {
      j: () => step(1),
      k: () => step(-1),
      o: inPost("o"),
      r: inPost("r"),
      t: () => press("t"),
      n: compose,
      "/": () => go("search"),
      "?": () => setOpen(true),
    };
    function onKey(event: KeyboardEvent): void {
      const isElsewhere = event.ctrlKey || event.metaKey || event.altKey || (event.target as Element).closest("input, textarea, dialog");
      if (!areOn || isElsewhere || !Object.hasOwn(actions, event.key)) return;
      event.preventDefault();
      actions[event.key]!();
    }
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [areOn, compose, setOpen]);

  async function turn(on: boolean): Promise<void> {
    setOn(on);
    await (await database()).put("switches", on, "shortcuts");
  }

  const rows = Object.entries(t.shortcuts.keys).map(([key, what]) => [<kbd>{key}</kbd>, what]);
  return (
    <Dialog title={t.shortcuts.title} isOpen={isOpen} onClose={() => setOpen(false)}>
      <label className="flex min-h-11 items-center gap-3">
        <input type="checkbox" className="size-6 accent-primary" checked={areOn} onChange={(event) => turn(event.target.checked)} />
        {t.shortcuts.use}
      </label>
      <Table caption={t.shortcuts.title} head={t.shortcuts.head} rows={rows} />
    </Dialog>
  );
}

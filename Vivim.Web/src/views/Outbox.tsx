import { useEffect, useState } from "react";
import type { Attachment, Entry } from "../device/database.ts";
import { listen } from "../device/tabs.ts";
import { canDiscard, discard, listOutbox, retry } from "../outbox/outbox.ts";
import { t } from "../strings.ts";
import { Button } from "../ui/button.tsx";
import { Progress } from "../ui/progress.tsx";
import { Copyable } from "./frame/Copyable.tsx";
import { useAction, useLoaded, useNews } from "./frame/hooks.ts";
import { Problem } from "./frame/Problem.tsx";

export function Outbox() {
  const { value: entries, error } = useLoaded(listOutbox, [useNews("outbox")]);
  const [delay, setDelay] = useState("");
  useEffect(() => {
    setDelay("");
    return listen("delayed", setDelay);
  }, [entries]);
  if (!entries) return <Problem error={error} />;
  if (entries.length === 0) return <p>{t.outbox.empty}</p>;
  return (
    <>
      <ol className="grid grid-cols-1 gap-4">{entries.map(({ id, entry }) => <Item key={id} id={id} entry={entry} />)}</ol>
      <p role="status">{delay && t.outbox.delayed(delay)}</p>
    </>
  );
}

function Item({ id, entry }: { id: number; entry: Entry }) {
  const { error, handle } = useAction();
  const { summary, failure, signed, draft } = entry;
  return (
    <li className="grid grid-cols-1 gap-2 border-b pb-4">
      <p className="font-medium">{summary}</p>
      <p className={failure ? "text-destructive" : "text-muted-foreground"}>{failure ?? (signed ? t.outbox.sending : t.outbox.waiting)}</p>
      {failure && signed && <p>{t.outbox.mayBeSent}</p>}
      {failure && draft?.text && <Copyable name={t.compose.text} value={draft.text} />}
      {!failure && draft?.attachments.map((attachment) => <Upload key={attachment.cid} attachment={attachment} />)}
      <div className="flex gap-2 empty:hidden">
        {failure && <Button variant="outline" onClick={handle(() => retry(id))}>{t.outbox.retry}</Button>}
        {canDiscard(entry) && <Button variant="destructive" onClick={handle(() => discard(id))}>{t.outbox.discard}</Button>}
      </div>
      <Problem error={error} />
    </li>
  );
}

function Upload({ attachment }: { attachment: Attachment }) {
  const [share, setShare] = useState(0);
  useEffect(() => listen("uploaded", (news) => news.cid === attachment.cid && setShare(news.share)), [attachment.cid]);
  return <Progress label={t.outbox.uploading(attachment.alt)} share={share} />;
}

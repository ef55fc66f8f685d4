import { Globe, Paperclip, X } from "lucide-react";
import { type ChangeEvent, createContext, useRef, useState } from "react";
import type { Attachment } from "../../device/database.ts";
import { enqueue } from "../../outbox/outbox.ts";
import { cidOf, MAX_FILE_BYTES } from "../../protocol/cid.ts";
import { DID } from "../../protocol/did.ts";
import { MAX_ALT_BYTES, MAX_ATTACHMENTS, MAX_TEXT_BYTES, withoutControls } from "../../protocol/document.ts";
import { fromHex, utf8 } from "../../protocol/encoding.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Input, Textarea } from "../../ui/field.tsx";
import { useAction } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";
import { PICTURE_TYPES } from "./Attachments.tsx";
import { Excerpt } from "./Excerpt.tsx";
import { excerpt } from "./plain.ts";

const MAX_MENTIONS = 16;

/** The ids of the posts that a new post refers to. */
export type Subject = { replyTo?: string; quote?: string };

/** Opens the dialog. */
export const ComposeContext = createContext<(subject: Subject) => void>(() => {});

type Chosen = { file: File; alt: string };

async function attach({ file, alt }: Chosen): Promise<Attachment> {
  if (file.size > MAX_FILE_BYTES) throw new Error(t.compose.fileTooLarge(file.name));
  if (utf8(alt).length > MAX_ALT_BYTES) throw new Error(t.compose.altTooLong(file.name));
  const mediaType = /^[\w.+-]{1,20}\/[\w.+-]{1,79}$/.test(file.type) ? file.type : "application/octet-stream";
  return { file, cid: await cidOf(file), mediaType, alt: withoutControls(alt.trim()) };
}

async function post(written: string, chosen: Chosen[], { replyTo = "", quote = "" }: Subject): Promise<void> {
  const text = withoutControls(written.trim());
  if (!text && chosen.length === 0) throw new Error(t.compose.nothing);
  if (utf8(text).length > MAX_TEXT_BYTES) throw new Error(t.compose.tooLong(utf8(text).length - MAX_TEXT_BYTES));
  if (chosen.length > MAX_ATTACHMENTS) throw new Error(t.compose.tooManyFiles(MAX_ATTACHMENTS));
  const attachments = await Promise.all(chosen.map(attach));
  if (new Set(attachments.map(({ cid }) => cid)).size < attachments.length) throw new Error(t.compose.sameFile);
  const mentions = [...new Set(text.match(new RegExp(DID, "g")))].slice(0, MAX_MENTIONS);
  const value = { mentions, replyTo: fromHex(replyTo), quote: fromHex(quote) };
  await enqueue(t.outbox.post(excerpt(text, 60)), { case: "post", value }, { text, attachments });
}

/** What the person has written stays when the dialog closes. The text comes first, so a phone's keyboard never covers it. */
export function Compose({ subject, onClose }: { subject: Subject | undefined; onClose: () => void }) {
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState<Chosen[]>([]);
  const chooser = useRef<HTMLInputElement>(null);
  const { isBusy, error, handle } = useAction();
  const other = subject?.replyTo ?? subject?.quote;

  async function send(): Promise<void> {
    await post(text, chosen, subject!);
    setText("");
    setChosen([]);
    onClose();
  }

  function add({ target }: ChangeEvent<HTMLInputElement>): void {
    setChosen([...chosen, ...[...target.files!].map((file) => ({ file, alt: "" }))]);
    target.value = "";
  }

  const title = subject?.replyTo ? t.compose.reply : subject?.quote ? t.compose.quote : t.compose.open;
  return (
    <Dialog title={title} isOpen={subject !== undefined} onClose={onClose}>
      <form onSubmit={handle(send)} className="grid grid-cols-1 gap-3">
        <Textarea label={t.compose.text} rows={4} value={text} onChange={(event) => setText(event.target.value)} />
        {chosen.map((one, i) => <Description key={i} chosen={one} onChange={(...next) => setChosen(chosen.toSpliced(i, 1, ...next))} />)}
        {chosen.length > 0 && <p className="text-sm text-muted-foreground">{t.compose.asTheyAre}</p>}
        {other && <div inert><Excerpt id={other} /></div>}
        <Problem error={error} />
        <div className="sticky -bottom-4 flex items-center gap-2 bg-background py-2">
          <input ref={chooser} type="file" multiple hidden onChange={add} />
          <Button variant="outline" aria-label={t.compose.attach} onClick={() => chooser.current!.click()}><Paperclip /></Button>
          <p className="flex grow items-center gap-2 text-sm"><Globe className="size-4 shrink-0" />{t.compose.audience}</p>
          <Button type="submit" aria-busy={isBusy} className="shrink-0">{t.compose.send}</Button>
        </div>
      </form>
    </Dialog>
  );
}

/** A picture needs a description. `onChange` without an argument removes the file. */
function Description({ chosen: { file, alt }, onChange }: { chosen: Chosen; onChange: (...next: Chosen[]) => void }) {
  const isPicture = PICTURE_TYPES.includes(file.type);
  return (
    <div className="flex items-end gap-1">
      <Input
        label={isPicture ? t.compose.describePicture(file.name) : t.compose.describeFile(file.name)}
        required={isPicture}
        value={alt}
        onChange={(event) => onChange({ file, alt: event.target.value })}
      />
      <Button variant="ghost" aria-label={t.compose.remove(file.name)} onClick={() => onChange()}><X /></Button>
    </div>
  );
}

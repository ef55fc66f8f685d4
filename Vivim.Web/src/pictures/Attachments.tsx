import { ChevronLeft, ChevronRight, Download } from "lucide-react";
import { type KeyboardEvent, type ReactNode, useState } from "react";
import type { Attachment } from "../device/database.ts";
import { getFileUrl } from "../node/files.ts";
import { excerpt, neutralizeBidi } from "../text/plain.ts";
import { Button } from "../ui/button.tsx";
import { cn } from "../ui/cn.ts";
import { Dialog } from "../ui/dialog.tsx";
import { isPicture, Picture } from "./Picture.tsx";

/** A download needs an extension to open. The author chooses the type, so programs and web pages get none. */
const EXTENSIONS = new Map([
  ["application/pdf", ".pdf"],
  ["application/zip", ".zip"],
  ["audio/mpeg", ".mp3"],
  ["text/plain", ".txt"],
  ["video/mp4", ".mp4"],
  ["video/webm", ".webm"],
]);

/** A post's pictures and other files. The grid has a fixed shape, so that loading moves nothing. */
export function Attachments({ attachments }: { attachments: Attachment[] }): ReactNode {
  const [opened, setOpened] = useState<number>();
  const pictures = attachments.filter(isPicture);
  const files = attachments.filter((one) => !isPicture(one));
  return (
    <>
      {pictures.length > 0 && (
        <div
          className={cn(
            "grid aspect-video auto-rows-fr gap-0.5 overflow-hidden rounded-xl border in-[blockquote]:max-w-56",
            pictures.length > 1 && "grid-cols-2",
          )}
        >
          {pictures.map((picture, index) => (
            <button
              key={index}
              type="button"
              aria-haspopup="dialog"
              onClick={() => setOpened(index)}
              className={cn(
                "relative overflow-hidden -outline-offset-2 focus-visible:p-1",
                pictures.length === 3 && "first:row-span-2",
              )}
            >
              <Picture key={picture.cid} picture={picture} />
            </button>
          ))}
        </div>
      )}
      {files.map(({ cid, alt, mediaType }, index) => (
        <a
          key={index}
          href={getFileUrl(cid)}
          download={`${cid}${EXTENSIONS.get(mediaType) ?? ""}`}
          className="flex items-center gap-3 rounded-xl border p-3 text-sm hover:bg-muted"
        >
          <Download className="size-5 shrink-0" />
          <bdi className="truncate font-medium">{excerpt(alt) || "File"}</bdi>
          <bdi className="truncate text-muted-foreground">{excerpt(mediaType)}</bdi>
        </a>
      ))}
      {opened !== undefined && <Lightbox pictures={pictures} index={opened} onChange={setOpened} />}
    </>
  );
}

type LightboxProps = { pictures: Attachment[]; index: number; onChange: (index: number | undefined) => void };

function Lightbox({ pictures, index, onChange }: LightboxProps): ReactNode {
  const picture = pictures[index];
  const move = (step: number) => onChange((index + step + pictures.length) % pictures.length);

  function handleKeyDown({ key }: KeyboardEvent): void {
    if (key === "ArrowLeft") move(-1);
    if (key === "ArrowRight") move(1);
  }

  if (!picture) return null;
  return (
    <Dialog
      title={`Picture ${index + 1} of ${pictures.length}`}
      className="max-w-5xl"
      onClose={() => onChange(undefined)}
      onKeyDown={handleKeyDown}
    >
      <Picture key={picture.cid} picture={picture} className="h-[64dvh] rounded-xl object-contain" />
      <div className="flex items-start gap-2">
        <p dir="auto" className="grow overflow-hidden text-muted-foreground">
          {neutralizeBidi(picture.alt)}
        </p>
        {pictures.length > 1 && (
          <>
            <Button variant="secondary" size="icon" aria-label="Previous picture" onClick={() => move(-1)}>
              <ChevronLeft />
            </Button>
            <Button variant="secondary" size="icon" aria-label="Next picture" onClick={() => move(1)}>
              <ChevronRight />
            </Button>
          </>
        )}
      </div>
    </Dialog>
  );
}

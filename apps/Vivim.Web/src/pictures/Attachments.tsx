import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { Download } from "lucide-react";
import { type ReactNode, useState } from "react";
import { getFileUrl } from "../node/files.ts";
import { excerpt } from "../text/plain.ts";
import { cn } from "../ui/cn.ts";
import { Lightbox } from "./Lightbox.tsx";
import { Picture } from "./Picture.tsx";
import { PictureGrid } from "./PictureGrid.tsx";
import { useBlobSource } from "./blob-source.ts";
import { getExtension, getPlayer, isPicture } from "./formats.ts";

/** A post's pictures and other files. */
export function Attachments({ attachments }: { attachments: Attachment[] }): ReactNode {
  const [opened, setOpened] = useState<number>();
  const [unsupported, setUnsupported] = useState<string[]>([]);
  const pictures = attachments.filter((one) => isPicture(one) && !unsupported.includes(one.cid));
  const files = attachments.filter((one) => !pictures.includes(one));
  return (
    <>
      {pictures.length > 0 && (
        <PictureGrid
          pictures={pictures}
          onOpen={setOpened}
          onUnsupported={(cid) => setUnsupported((cids) => [...cids, cid])}
        />
      )}
      {files.map((file) => (
        <AttachedFile key={`${attachments.indexOf(file)} ${file.cid}`} file={file} />
      ))}
      {opened !== undefined && (
        <Lightbox
          pictures={pictures}
          index={opened}
          onChange={setOpened}
          renderPicture={(picture, className) => <Picture picture={picture} className={className} />}
        />
      )}
    </>
  );
}

/** A download, below a player if it is audio or video. The download stays, since a player may lack just one codec. */
function AttachedFile({ file }: { file: Attachment }): ReactNode {
  const { cid, alt, mediaType, width, height } = file;
  const [hasFailed, setFailed] = useState(false);
  const Player = getPlayer(mediaType);
  const name = excerpt(alt) || (Player === "video" ? "Video" : "File");
  // The node may not have the file of a post that waits in the outbox.
  const unsent = useBlobSource(file.file);
  return (
    <div className="overflow-hidden rounded-xl border text-sm">
      {Player && !hasFailed && (
        <Player
          controls
          playsInline
          preload="none"
          ref={unsent}
          src={file.file ? undefined : getFileUrl(cid)}
          aria-label={name}
          className={cn(
            "w-full -outline-offset-2",
            Player === "video" ? "aspect-[auto_16/9] max-h-120 bg-black" : "px-3 pt-3",
          )}
          style={Player === "video" && width && height ? { aspectRatio: `auto ${width} / ${height}` } : undefined}
          onError={() => setFailed(true)}
        />
      )}
      {(hasFailed || isPicture(file)) && (
        <p className="px-3 pt-3 text-muted-foreground">
          This {Player ? "file cannot be played" : "picture cannot be shown"} here. Download it to open it.
        </p>
      )}
      {!file.file && (
        <a
          href={getFileUrl(cid)}
          download={cid + getExtension(mediaType)}
          className="flex items-center gap-3 p-3 -outline-offset-2 hover:bg-muted"
        >
          <Download className="size-5 shrink-0" />
          <bdi className="truncate font-medium">{name}</bdi>
          <bdi className="truncate text-muted-foreground">{excerpt(mediaType)}</bdi>
        </a>
      )}
    </div>
  );
}

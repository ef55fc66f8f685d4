import type { MessageAttachment } from "@vivim/client/protos/message_pb.js";
import { Download } from "lucide-react";
import { type ReactNode, useState } from "react";
import { describeError } from "../../node/errors.ts";
import { BlobImage } from "../../pictures/BlobImage.tsx";
import { Lightbox } from "../../pictures/Lightbox.tsx";
import { MAX_PICTURE_BYTES } from "../../pictures/public-picture.ts";
import { isPicture } from "../../pictures/formats.ts";
import { neutralizeBidi } from "../../text/plain.ts";
import { Button } from "../../ui/button.tsx";
import { cn } from "../../ui/cn.ts";
import { useNearViewport } from "../../ui/hooks.ts";
import { EncryptedFile } from "./EncryptedFile.tsx";
import { useDecrypted } from "./decrypted.ts";

/** A message's pictures, which open large, and below them its other files. */
export function EncryptedFiles({ files }: { files: MessageAttachment[] }): ReactNode {
  const [opened, setOpened] = useState<number>();
  const [broken, setBroken] = useState<string[]>([]);
  const pictures = files.filter((one) => isPicture(one) && one.size <= MAX_PICTURE_BYTES && !broken.includes(one.cid));
  const isAlbum = pictures.length > 1;
  return (
    <>
      {pictures.length > 0 && (
        <div
          className={cn(
            "grid max-w-full gap-0.5 overflow-hidden rounded-xl",
            // In a bubble, pictures reach almost to its edge.
            "in-[[role=log]]:-mx-1.5 in-[[role=log]]:max-w-[calc(100%+0.75rem)]",
            isAlbum ? "w-72 grid-cols-2" : "grid-cols-1",
          )}
        >
          {pictures.map((file, index) => (
            <button
              key={files.indexOf(file)}
              type="button"
              aria-haspopup="dialog"
              className={cn("-outline-offset-2", isAlbum && "h-32 last:odd:col-span-2")}
              onClick={() => setOpened(index)}
            >
              <EncryptedPicture
                file={file}
                className={
                  isAlbum
                    ? "size-full bg-background/60 object-contain"
                    : "max-h-80 min-h-16 max-w-full min-w-32 object-cover object-top"
                }
                onError={() => setBroken((cids) => [...cids, file.cid])}
              />
            </button>
          ))}
        </div>
      )}
      {files.map(
        (file, index) =>
          !pictures.includes(file) && (
            <EncryptedFile key={index} file={file} isUndecodable={broken.includes(file.cid)} />
          ),
      )}
      {opened !== undefined && (
        <Lightbox
          pictures={pictures}
          index={opened}
          onChange={setOpened}
          renderPicture={(file, className) => <EncryptedPicture file={file} className={className} />}
          renderActions={(file) => <SaveButton file={file} />}
        />
      )}
    </>
  );
}

type PictureProps = { file: MessageAttachment; className: string; onError?: () => void };

function EncryptedPicture({ file, className, onError }: PictureProps): ReactNode {
  const [ref, isNear] = useNearViewport();
  const { name, blob, error } = useDecrypted(file, isNear);
  const alt = neutralizeBidi(file.alt) || name;
  if (blob) return <BlobImage blob={blob} alt={alt} className={className} onError={onError} />;
  return (
    <span
      ref={ref}
      className={cn("grid h-48 w-60 place-items-center bg-background/60 p-3 text-sm text-muted-foreground", className)}
    >
      <span className="sr-only">{alt}</span>
      {error ? describeError(error) : null}
    </span>
  );
}

function SaveButton({ file }: { file: MessageAttachment }): ReactNode {
  const { name, save } = useDecrypted(file, false);
  return (
    <Button variant="secondary" size="icon" aria-label={`Save ${name}`} onClick={save}>
      <Download />
    </Button>
  );
}

import { Download } from "lucide-react";
import { useEffect, useRef, useState } from "react";
import type { FeedAttachment } from "../../gen/vivim/v1/social_pb.js";
import { download, FileMissing } from "../../node/files.ts";
import { MAX_FILE_BYTES } from "../../protocol/cid.ts";
import { MAX_ATTACHMENTS } from "../../protocol/document.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { Progress } from "../../ui/progress.tsx";
import { useAction, useLoaded } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";
import { saveFile } from "../frame/saveFile.ts";
import { excerpt, plain } from "./plain.ts";

/** SVG is missing, because it can hold scripts. */
export const PICTURE_TYPES = ["image/png", "image/jpeg", "image/gif", "image/webp", "image/avif"];

/** A larger picture is offered as a file. */
const MAX_PICTURE_BYTES = 16 << 20;

let fetched = 0;

/** All tabs together fetch two pictures at once. Slow ones would otherwise take all of the browser's connections. */
const fetchPicture = (cid: string, signal: AbortSignal): Promise<Blob> =>
  navigator.locks.request(`picture ${fetched++ % 2}`, { signal }, () => download(cid, MAX_PICTURE_BYTES, { signal }));

/** A node may repeat a CID. React leaves children with equal keys in the page, where a forged one would outlast its post. */
export const Attachments = ({ attachments }: { attachments: FeedAttachment[] }) =>
  attachments.slice(0, MAX_ATTACHMENTS).map((one, i) => {
    const Attachment = PICTURE_TYPES.includes(one.mediaType) ? Picture : File;
    return <Attachment key={`${i} ${one.cid}`} attachment={one} />;
  });

/** It loads when it comes into sight, into a box that is there already. */
function Picture({ attachment }: { attachment: FeedAttachment }) {
  const box = useRef<HTMLDivElement>(null);
  const [isNear, setNear] = useState(false);
  const [address, setAddress] = useState<string>();
  const { value: file, error } = useLoaded(async (signal) => isNear && fetchPicture(attachment.cid, signal), [isNear]);

  useEffect(() => {
    const observer = new IntersectionObserver((seen) => seen.some((one) => one.isIntersecting) && setNear(true), { rootMargin: "50%" });
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);

  useEffect(() => {
    if (!file) return;
    const made = URL.createObjectURL(new Blob([file], { type: attachment.mediaType }));
    setAddress(made);
    return () => URL.revokeObjectURL(made);
  }, [file]);

  return (
    <div ref={box} className="flex aspect-video flex-col items-center justify-center overflow-clip rounded-lg border bg-muted">
      {address ? <img src={address} alt={plain(attachment.alt) || t.post.undescribed} className="size-full min-h-0 object-contain" />
        : error instanceof FileMissing ? <File attachment={attachment} />
        : <Problem error={error} />}
    </div>
  );
}

function File({ attachment: { cid, alt, mediaType } }: { attachment: FeedAttachment }) {
  const { isBusy, error, handle } = useAction();
  const [share, setShare] = useState(0);
  const save = async () => saveFile(await download(cid, MAX_FILE_BYTES, { report: setShare }), cid);
  return (
    <div className="grid justify-items-start gap-1">
      <Button variant="outline" onClick={handle(save)}><Download />{t.post.download(excerpt(alt, 80), excerpt(mediaType, 40))}</Button>
      {isBusy && <Progress label={t.post.downloading} share={share} />}
      <Problem error={error} />
    </div>
  );
}

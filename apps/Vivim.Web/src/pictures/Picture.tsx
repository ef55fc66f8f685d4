import { FileTooLarge } from "@vivim/client/internal/node/download.ts";
import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { ImageOff } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { describeError } from "../node/errors.ts";
import { neutralizeBidi } from "../text/plain.ts";
import { cn } from "../ui/cn.ts";
import { useNearViewport } from "../ui/hooks.ts";
import { BlobImage } from "./BlobImage.tsx";
import { usePublicPicture } from "./public-picture.ts";

/** `onUnsupported` is called if the file has too many bytes or pixels, or this browser cannot decode it. */
type Props = { picture: Attachment; className?: string; onUnsupported?: () => void };

/** A picture that loads as it comes near, and shows once its bytes match its CID. */
export function Picture({ picture, className, onUnsupported }: Props): ReactNode {
  const [ref, isNear] = useNearViewport();
  const [isUndecodable, setUndecodable] = useState(false);
  const { data, error } = usePublicPicture(picture, isNear);
  const classes = cn("size-full bg-muted object-cover", className);

  const isUnsupported = isUndecodable || error instanceof FileTooLarge;
  useEffect(() => {
    if (isUnsupported) onUnsupported?.();
  }, [isUnsupported, onUnsupported]);

  if (error || isUndecodable) {
    return (
      <span
        ref={ref}
        className={cn(classes, "flex flex-col items-center justify-center gap-2 p-4 text-sm text-muted-foreground")}
      >
        <ImageOff />
        {error ? describeError(error) : "This browser cannot show this picture."}
      </span>
    );
  }
  const description = neutralizeBidi(picture.alt) || "A picture without a description";
  if (!data)
    return (
      <span ref={ref} className={cn(classes, "block")}>
        <span className="sr-only">{description}</span>
      </span>
    );
  return <BlobImage blob={data} alt={description} className={classes} onError={() => setUndecodable(true)} />;
}

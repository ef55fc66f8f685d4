import { useQuery } from "@tanstack/react-query";
import { FileTooLarge } from "@vivim/client/internal/node/download.ts";
import type { Attachment } from "@vivim/client/internal/transactions/entry.ts";
import { ImageOff } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { describeError } from "../node/errors.ts";
import { download } from "../node/files.ts";
import { neutralizeBidi } from "../text/plain.ts";
import { cn } from "../ui/cn.ts";
import { useNearViewport } from "../ui/hooks.ts";
import { BlobImage } from "./BlobImage.tsx";

/** A larger picture is offered as a download. */
export const MAX_PICTURE_BYTES = 20_000_000;

/** `onUnsupported` is called if the file is too large, or this browser cannot decode it. */
type Props = { picture: Attachment; className?: string; onUnsupported?: () => void };

/** A picture that loads as it comes near, and shows once its bytes match its CID. */
export function Picture({ picture, className, onUnsupported }: Props): ReactNode {
  const { cid, mediaType, alt, file } = picture;
  const [ref, isNear] = useNearViewport();
  const [isUndecodable, setUndecodable] = useState(false);
  const { data, error } = useQuery({
    queryKey: ["picture", cid, mediaType],
    queryFn: async ({ signal }) => new Blob([await download(cid, MAX_PICTURE_BYTES, signal)], { type: mediaType }),
    initialData: file,
    enabled: isNear,
    staleTime: "static",
    gcTime: 60_000,
  });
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
  const description = neutralizeBidi(alt) || "A picture without a description";
  if (!data)
    return (
      <span ref={ref} className={cn(classes, "block")}>
        <span className="sr-only">{description}</span>
      </span>
    );
  return <BlobImage blob={data} alt={description} className={classes} onError={() => setUndecodable(true)} />;
}

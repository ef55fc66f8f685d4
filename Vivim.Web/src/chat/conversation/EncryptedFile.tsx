import { useQuery } from "@tanstack/react-query";
import { Download, Play } from "lucide-react";
import { type ReactNode, useCallback, useState } from "react";
import type { MessageAttachment } from "../../gen/vivim/v1/message_pb.js";
import { downloadFile } from "../../messages/attachments.ts";
import { BlobImage } from "../../pictures/BlobImage.tsx";
import { getExtension, getPlayer, isPicture } from "../../pictures/formats.ts";
import { MAX_PICTURE_BYTES } from "../../pictures/Picture.tsx";
import { toHex } from "../../protocol/encoding.ts";
import { excerpt, neutralizeBidi } from "../../text/plain.ts";
import { ErrorAlert } from "../../ui/alert.tsx";
import { Button } from "../../ui/button.tsx";
import { useNearViewport } from "../../ui/hooks.ts";
import { saveFile } from "../../ui/save-file.ts";

const sizes = new Intl.NumberFormat("en", { notation: "compact", style: "unit", unit: "byte", unitDisplay: "narrow" });

/** A picture loads as it comes near. Any other file waits for a click, since it must be decrypted whole. */
export function EncryptedFile({ file }: { file: MessageAttachment }): ReactNode {
  const [ref, isNear] = useNearViewport();
  const [isBroken, setBroken] = useState(false);
  const isShown = isPicture(file) && file.size <= MAX_PICTURE_BYTES && !isBroken;
  const Player = isBroken ? undefined : getPlayer(file.mediaType);
  // The sender names the type, so only those that cannot run scripts get it.
  const type = isShown || Player ? file.mediaType : "application/octet-stream";
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: ["encrypted-file", file.cid, toHex(file.key), type],
    queryFn: async ({ signal }) => new Blob([await downloadFile(file, signal)], { type }),
    enabled: isShown && isNear,
    staleTime: Infinity,
    gcTime: 60_000,
  });
  const play = useCallback(
    (player: HTMLMediaElement | null) => (player && data ? attach(player, data) : undefined),
    [data],
  );
  const name = excerpt(file.name) || "File";

  async function save(): Promise<void> {
    const blob = data ?? (await refetch()).data;
    if (!blob) return;
    saveFile(
      new Blob([blob], { type: "application/octet-stream" }),
      neutralizeBidi(file.name) || `file${getExtension(file.mediaType)}`,
    );
  }

  return (
    <div ref={ref} className="w-72 max-w-full overflow-hidden rounded-xl border bg-background text-sm">
      {isShown && (
        <div className="h-48 bg-muted">
          {data && (
            <BlobImage
              blob={data}
              alt={neutralizeBidi(file.alt) || name}
              className="size-full object-contain"
              onError={() => setBroken(true)}
            />
          )}
        </div>
      )}
      {Player && data && (
        <Player ref={play} controls playsInline aria-label={name} className="w-full" onError={() => setBroken(true)} />
      )}
      {isBroken && (
        <p className="px-3 pt-2 text-muted-foreground">This browser cannot show the file. Save it to open it.</p>
      )}
      <div className="flex items-center gap-1 py-1 ps-3 pe-1">
        <bdi className="truncate font-medium">{name}</bdi>
        <span className="grow ps-1 whitespace-nowrap text-muted-foreground">{sizes.format(file.size)}</span>
        {Player && !data && (
          <Button
            variant="ghost"
            size="icon"
            aria-label={`Load ${name}`}
            disabled={isFetching}
            onClick={() => void refetch()}
          >
            <Play />
          </Button>
        )}
        <Button
          variant="ghost"
          size="icon"
          aria-label={`Save ${name}`}
          disabled={isFetching}
          onClick={() => void save()}
        >
          <Download />
        </Button>
      </div>
      <ErrorAlert error={error} className="m-1" />
    </div>
  );
}

function attach(player: HTMLMediaElement, blob: Blob): () => void {
  const url = URL.createObjectURL(blob);
  player.src = url;
  return () => URL.revokeObjectURL(url);
}

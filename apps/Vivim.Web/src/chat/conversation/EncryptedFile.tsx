import type { MessageAttachment } from "@vivim/client/protos/message_pb.js";
import { Download, Play } from "lucide-react";
import { type ReactNode, useCallback, useState } from "react";
import { getPlayer } from "../../pictures/formats.ts";
import { ErrorAlert } from "../../ui/alert.tsx";
import { Button } from "../../ui/button.tsx";
import { useDecrypted } from "./decrypted.ts";

const sizes = new Intl.NumberFormat("en", { notation: "compact", style: "unit", unit: "byte", unitDisplay: "narrow" });

/** A file that shows as no picture. It waits for a click, since it must be decrypted whole. */
export function EncryptedFile({ file, isUndecodable }: { file: MessageAttachment; isUndecodable: boolean }): ReactNode {
  const [isUnplayable, setUnplayable] = useState(false);
  const { name, blob, error, isFetching, load, save } = useDecrypted(file, false);
  const Player = isUnplayable ? undefined : getPlayer(file.mediaType);
  const play = useCallback(
    (player: HTMLMediaElement | null) => (player && blob ? attach(player, blob) : undefined),
    [blob],
  );
  return (
    <div className="my-1 w-72 max-w-full overflow-hidden rounded-xl border bg-background text-sm">
      {Player && blob && (
        <Player
          ref={play}
          controls
          playsInline
          aria-label={name}
          className="w-full"
          onError={() => setUnplayable(true)}
        />
      )}
      {(isUndecodable || isUnplayable) && (
        <p className="px-3 pt-2 text-muted-foreground">This browser cannot show the file. Save it to open it.</p>
      )}
      <div className="flex items-center gap-1 py-1 ps-3 pe-1">
        <bdi className="truncate font-medium">{name}</bdi>
        <span className="grow ps-1 whitespace-nowrap text-muted-foreground">{sizes.format(file.size)}</span>
        {Player && !blob && (
          <Button variant="ghost" size="icon" aria-label={`Load ${name}`} disabled={isFetching} onClick={load}>
            <Play />
          </Button>
        )}
        <Button variant="ghost" size="icon" aria-label={`Save ${name}`} disabled={isFetching} onClick={save}>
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

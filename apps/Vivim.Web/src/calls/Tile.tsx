import { MicOff } from "lucide-react";
import { type ReactNode, type RefCallback, useCallback } from "react";
import { Avatar } from "../people/Avatar.tsx";
import { Name } from "../people/Name.tsx";
import { cn } from "../ui/cn.ts";
import type { Feed } from "./call.ts";
import type { Peer } from "./machine.ts";

/** The user's own tile has no `state`. */
type Props = { feed: Feed; state?: Peer["state"]; isLarge: boolean };

const NOTES: Partial<Record<Peer["state"], string>> = {
  connecting: "Connecting…",
  interrupted: "Reconnecting…",
  closing: "Leaving…",
  over: "Disconnected",
  unresponsive: "Does not respond",
  unconnectable: "Could not connect",
  lost: "Connection lost",
  unproven: "Wrong certificate",
};

/** One person of a call: their picture or their avatar, and their sound. */
export function Tile({ feed: { person, audio, video, isMuted }, state, isLarge }: Props): ReactNode {
  const note = state && NOTES[state];
  // A video element stays silent until its first frame, so the sound has its own.
  const audioRef = useTrack(audio);
  const videoRef = useTrack(video);
  return (
    <li className="relative flex items-center justify-center overflow-hidden rounded-xl bg-muted pb-8">
      {audio && <audio ref={audioRef} autoPlay />}
      {video ? (
        <video
          ref={videoRef}
          autoPlay
          muted
          playsInline
          className={cn(
            "absolute inset-0 size-full",
            isLarge ? "object-contain" : "object-cover",
            // One sees oneself as in a mirror, but not what a phone's rear camera shows.
            !state && video.getSettings().facingMode !== "environment" && "-scale-x-100",
          )}
        />
      ) : (
        <Avatar did={person} className={isLarge ? "size-24" : "size-12"} />
      )}
      {isMuted && (
        <MicOff role="img" aria-label="Muted" className="absolute end-1 top-1 size-6 rounded-full bg-card p-1" />
      )}
      {note && <p className="absolute start-1 top-1 rounded-full bg-card px-2 text-xs">{note}</p>}
      <div className="absolute start-1 bottom-1 max-w-[calc(100%-0.5rem)] rounded-lg bg-card px-2 text-xs">
        {state ? <Name did={person} isStacked={!isLarge} /> : <span className="font-semibold">You</span>}
      </div>
    </li>
  );
}

function useTrack(track: MediaStreamTrack | undefined): RefCallback<HTMLMediaElement> {
  return useCallback(
    (element) => {
      if (element && track) element.srcObject = new MediaStream([track]);
    },
    [track],
  );
}

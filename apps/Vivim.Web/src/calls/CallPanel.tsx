import { Maximize2, Mic, MicOff, Minimize2, PhoneOff, Settings2, Video, VideoOff } from "lucide-react";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { useStore } from "../device/store.ts";
import { describeError } from "../node/errors.ts";
import { Button } from "../ui/button.tsx";
import { cn } from "../ui/cn.ts";
import type { Call, CallView } from "./call.ts";
import { InputChoice } from "./InputChoice.tsx";
import { callProblem } from "./operations.ts";
import { readClock } from "./signals.ts";
import { Tile } from "./Tile.tsx";
import { formatDuration } from "./words.ts";

/** The people of a call and its controls. It floats over the app, or fills the screen. */
export function CallPanel({ call }: { call: Call }): ReactNode {
  const view = useStore(call.view);
  const [isLarge, setIsLarge] = useState(view?.own.video !== undefined);
  const [isChoosing, setChoosing] = useState(false);
  const panel = useRef<HTMLElement>(null);
  // The button that has begun the call is gone or disabled by now.
  useEffect(() => panel.current?.focus(), []);
  if (!view) return null;
  const { own, peers, connectedMs } = view;
  const setCamera = (isOn: boolean) =>
    call.inputs.setCamera(isOn).catch((error) => callProblem.set(describeError(error)));
  return (
    <section
      ref={panel}
      tabIndex={-1}
      aria-label="Call"
      className={cn(
        "flex flex-col gap-3 overflow-y-auto p-3 outline-none",
        isLarge ? "fixed inset-0 rounded-none!" : "max-h-[calc(100dvh-9rem)]",
      )}
      onKeyDown={({ key }) => key === "Escape" && setIsLarge(false)}
    >
      <div className="flex items-center gap-2 ps-1 text-sm">
        <p role="status" className="font-semibold">
          {describeStatus(view, call.isCaller)}
        </p>
        {connectedMs !== undefined && (
          <p role="timer" className="text-muted-foreground tabular-nums">
            {formatDuration(Math.max(0, Math.floor((readClock() - connectedMs) / 1_000)))}
          </p>
        )}
        <Button
          variant="ghost"
          size="icon"
          aria-label={isLarge ? "Shrink the call" : "Enlarge the call"}
          className="-my-1 ms-auto"
          onClick={() => setIsLarge(!isLarge)}
        >
          {isLarge ? <Minimize2 /> : <Maximize2 />}
        </Button>
      </div>
      <ul
        aria-label="People in the call"
        className={cn(
          "grid min-h-0 gap-2",
          isLarge ? "grow auto-rows-fr" : "auto-rows-[minmax(0,7rem)]",
          peers.length === 0 ? "grid-cols-1" : "grid-cols-2",
          isLarge && peers.length === 1 && "portrait:grid-cols-1",
        )}
      >
        {peers.map((peer) => (
          <Tile key={peer.session} feed={peer} state={peer.state} isLarge={isLarge} />
        ))}
        <Tile feed={own} isLarge={isLarge} />
      </ul>
      {isChoosing && <InputChoice inputs={call.inputs} tracks={view.tracks} />}
      <div className="flex justify-center gap-3 *:size-12">
        <Button
          variant={own.isMuted ? "default" : "secondary"}
          size="icon"
          aria-label={own.isMuted ? "Unmute" : "Mute"}
          onClick={() => call.inputs.setMuted(!own.isMuted)}
        >
          {own.isMuted ? <MicOff /> : <Mic />}
        </Button>
        <Button
          variant="secondary"
          size="icon"
          aria-label={own.video ? "Turn the camera off" : "Turn the camera on"}
          onClick={() => setCamera(!own.video)}
        >
          {own.video ? <Video /> : <VideoOff />}
        </Button>
        <Button
          variant={isChoosing ? "default" : "secondary"}
          size="icon"
          aria-label="Choose devices"
          aria-expanded={isChoosing}
          onClick={() => setChoosing(!isChoosing)}
        >
          <Settings2 />
        </Button>
        <Button variant="destructive" size="icon" aria-label="Leave the call" onClick={() => call.leave()}>
          <PhoneOff />
        </Button>
      </div>
    </section>
  );
}

function describeStatus({ peers, connectedMs }: CallView, isCaller: boolean): string {
  if (peers.some(({ state }) => state === "connected")) return "Connected";
  if (peers.some(({ state }) => state === "interrupted")) return "Reconnecting…";
  if (connectedMs !== undefined) return "Waiting…";
  return isCaller && peers.length === 0 ? "Calling…" : "Connecting…";
}

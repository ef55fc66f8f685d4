import { Phone, Video } from "lucide-react";
import type { ReactNode } from "react";
import { showCalls } from "../../calls/CallLayer.tsx";
import { currentCall, isStarting, startCall } from "../../calls/operations.ts";
import { useStore } from "../../device/store.ts";
import { Button } from "../../ui/button.tsx";

/** Starts an audio or a video call with a conversation's members. */
export function CallButtons({ conversation }: { conversation: string }): ReactNode {
  const isInCall = useStore(currentCall) !== undefined;
  const isBusy = useStore(isStarting) || isInCall;

  function call(hasVideo: boolean): void {
    showCalls();
    void startCall(conversation, hasVideo);
  }

  return (
    <div className="flex shrink-0">
      <Button
        variant="ghost"
        size="icon"
        aria-label="Start an audio call"
        disabled={isBusy}
        onClick={() => call(false)}
      >
        <Phone />
      </Button>
      <Button variant="ghost" size="icon" aria-label="Start a video call" disabled={isBusy} onClick={() => call(true)}>
        <Video />
      </Button>
    </div>
  );
}

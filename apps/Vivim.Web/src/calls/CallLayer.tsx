import { X } from "lucide-react";
import type { ReactNode } from "react";
import { useStore } from "../device/store.ts";
import { Alert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { CallPanel } from "./CallPanel.tsx";
import { incomingCall, watchCalls } from "./incoming.ts";
import { IncomingPrompt } from "./IncomingPrompt.tsx";
import { callProblem, currentCall, isStarting } from "./operations.ts";
import { callViews } from "./slot.tsx";

/** Puts the views of calls over the app, and lets calls ring. Further uses change nothing. */
export function showCalls(): void {
  watchCalls();
  if (!callViews.get()) callViews.set(<CallLayer />);
}

/** It is no modal dialog, so a key that the user is just typing cannot answer a call. */
function CallLayer(): ReactNode {
  const incoming = useStore(incomingCall);
  const call = useStore(currentCall);
  const problem = useStore(callProblem);
  const isWaiting = useStore(isStarting);
  return (
    <div className="pointer-events-none fixed inset-x-2 top-16 z-45 grid grid-cols-1 gap-2 *:pointer-events-auto *:rounded-2xl *:border *:bg-card *:shadow-2xl sm:start-auto sm:end-4 sm:top-32 sm:w-88">
      {incoming && <IncomingPrompt key={incoming.id} incoming={incoming} isBusy={call !== undefined} />}
      {problem && (
        <div className="z-10 flex items-start gap-1 p-2">
          <Alert variant="destructive" className="grow">
            {problem}
          </Alert>
          <Button variant="ghost" size="icon" aria-label="Dismiss" onClick={() => callProblem.set("")}>
            <X />
          </Button>
        </div>
      )}
      {isWaiting && (
        <p role="status" className="z-10 p-4 text-sm">
          Starting the call…
        </p>
      )}
      {call && <CallPanel key={call.message.id} call={call} />}
    </div>
  );
}

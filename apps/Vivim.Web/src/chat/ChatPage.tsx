import { useQuery } from "@tanstack/react-query";
import { isConversation, isOfFriends } from "@vivim/client/internal/messages/events/conversation.ts";
import { reasonOf } from "@vivim/client/internal/messages/failures.ts";
import { dismissAbsence, hasLockedArchive } from "@vivim/client/internal/messages/history.ts";
import { sync } from "@vivim/client/internal/messages/operations.ts";
import { MessageCircle } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { Link } from "wouter";
import { Page } from "../app/Page.tsx";
import { requireSession } from "../device/device.ts";
import { subscribe } from "../device/tabs.ts";
import { getMessageDevice } from "../messages/device.ts";
import { JobStatus } from "../moving/JobStatus.tsx";
import { startJob } from "../moving/jobs.ts";
import { describeDelay } from "../node/errors.ts";
import { pluralize } from "../text/format.ts";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { cn } from "../ui/cn.ts";
import { EmptyState } from "../ui/list.tsx";
import { PushPrompt } from "../web-push/PushPrompt.tsx";
import { ChatList } from "./ChatList.tsx";
import { NewChatMenu } from "./NewChatMenu.tsx";
import { ASSISTANT, findThread, getChatHref } from "./address.ts";
import { AssistantThread } from "./assistant/AssistantThread.tsx";
import { ConversationThread } from "./conversation/ConversationThread.tsx";
import { useIsCatchingUp, useRecord } from "./queries.ts";

const MAX_WARNINGS = 3;

let listPosition = 0;

/** One list of people, circles and assistants, beside the open chat. A narrow screen shows one of the two. */
export default function ChatPage({ segment = "" }: { segment?: string }): ReactNode {
  // Some programs escape the colons of a shared link.
  const target = segment.replace(/%3a/gi, ":");
  return (
    <div className={cn("flex min-h-[50dvh] flex-1 flex-col max-sm:mb-[calc(3.5rem+1px)]", target && "short:mb-0!")}>
      <div className={cn("shrink-0", target && "max-md:sr-only")}>
        <Page title="Chat" aside={<NewChatMenu />}>
          {null}
        </Page>
      </div>
      <DeviceNotices />
      <JobStatus job="move" className="m-2" />
      <LockedArchiveNotice />
      <AbsenceNotice />
      <CatchingUpNotice />
      <div className="flex min-h-0 grow">
        <nav
          ref={keepListPosition}
          aria-label="Chats"
          className={cn("w-full shrink-0 overflow-y-auto md:w-72 md:border-e lg:w-80", target && "max-md:hidden")}
        >
          <PushPrompt />
          <ChatList current={target} />
        </nav>
        <div className={cn("flex min-w-0 grow flex-col", !target && "max-md:hidden")}>{renderTarget(target)}</div>
      </div>
    </div>
  );
}

/** The list scrolls by itself, so the page's position does not cover it. */
function keepListPosition(list: HTMLElement): () => void {
  const note = () => (listPosition = list.scrollTop);
  list.scrollTop = listPosition;
  list.addEventListener("scroll", note);
  return () => list.removeEventListener("scroll", note);
}

function renderTarget(target: string): ReactNode {
  const thread = findThread(target);
  if (thread || target === ASSISTANT) return <AssistantThread key={target} id={thread} />;
  if (isConversation(target) && !isOfFriends(target) && target !== requireSession().did) {
    return <ConversationThread key={target} id={target} />;
  }
  const action = (
    <Button asChild>
      <Link href={getChatHref(ASSISTANT)}>Ask your assistant</Link>
    </Button>
  );
  return (
    <EmptyState icon={MessageCircle} title={target ? "There is no such chat" : "Choose a chat"} action={action}>
      Messages to people and circles are encrypted in this browser. No operator can read them.
    </EmptyState>
  );
}

/** Without it, a history that this browser cannot open would look like none. */
function LockedArchiveNotice(): ReactNode {
  const { data: isLocked } = useQuery({
    queryKey: ["messages", "lockedArchive"],
    queryFn: () => hasLockedArchive(getMessageDevice()),
  });
  const [isDismissed, setIsDismissed] = useState(false);
  if (!isLocked || isDismissed) return null;
  return (
    <Alert variant="warning" className="m-2">
      <p>
        Some of your earlier messages are in an archive that this browser has no key for. They appear once you open your
        messages on a device that has them. If you have no such device, sign out and use your recovery code.
      </p>
      <button type="button" className="link" onClick={() => setIsDismissed(true)}>
        Dismiss
      </button>
    </Alert>
  );
}

/** Past the operator's memory, not even a placeholder tells of a message. */
function AbsenceNotice(): ReactNode {
  const absence = useRecord("absence");
  if (!absence) return null;
  return (
    <Alert variant="warning" className="m-2">
      <p>
        This browser was away for {pluralize(absence.awayDays, "day")}. Messages that are older than{" "}
        {pluralize(absence.keptDays, "day")} may be missing without a trace.
      </p>
      <button
        type="button"
        className="link"
        onClick={() => void dismissAbsence(getMessageDevice()).catch(console.warn)}
      >
        Dismiss
      </button>
    </Alert>
  );
}

/** The newest messages show first, so what stands above them is incomplete for a while. */
function CatchingUpNotice(): ReactNode {
  if (!useIsCatchingUp()) return null;
  return <Alert className="m-2">Older messages are still loading. What you write is sent once they are here.</Alert>;
}

/** Says why this browser cannot receive, and what it has refused. */
function DeviceNotices(): ReactNode {
  const { error, refetch } = useQuery({
    queryKey: ["mailbox"],
    queryFn: () => sync(getMessageDevice(), "if-missing").then(() => true),
    staleTime: 0,
  });
  const [warnings, setWarnings] = useState<string[]>([]);
  useEffect(() => subscribe("messageWarnings", (added) => setWarnings([...new Set(added)].slice(0, MAX_WARNINGS))), []);
  useEffect(() => subscribe("streamOpened", () => refetch()), [refetch]);
  useEffect(() => subscribe("sent", () => error && refetch()), [error, refetch]);

  const reason = reasonOf(error);
  if (reason === "SIGNER_NOT_AUTHORIZED") {
    return (
      <Alert variant="warning" className="m-2">
        This browser is approved without messages. Sign out in Settings, and have it approved again. At the command
        line, add <code>--allow message</code>.
      </Alert>
    );
  }
  if (reason === "MAILBOX_ELSEWHERE") {
    return (
      <Alert variant="warning" className="m-2">
        Your mailbox is at another operator. Open its app, or{" "}
        <button type="button" className="link" onClick={() => startJob("move")}>
          move here with your posts and files
        </button>
        . To bring your messages and blocks too, download an export there, and move with it in Settings.
      </Alert>
    );
  }
  if (reason === "DATABASE_UNAVAILABLE") {
    return (
      <Alert variant="warning" className="m-2">
        {describeDelay(error)} Messages wait until it is back.
      </Alert>
    );
  }
  if (warnings.length === 0) return <ErrorAlert error={error} className="m-2" />;
  return (
    <Alert variant="warning" className="m-2">
      {warnings.map((warning) => (
        <p key={warning} className="line-clamp-2">
          {warning}
        </p>
      ))}
      <button type="button" className="link" onClick={() => setWarnings([])}>
        Dismiss
      </button>
    </Alert>
  );
}

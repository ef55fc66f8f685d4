import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { DeliveryState } from "@vivim/client/protos/message_pb.js";
import { Timer } from "lucide-react";
import type { ReactNode } from "react";
import { useStore } from "../../device/store.ts";
import { connection } from "../../node/chain.ts";
import { formatDateTime, formatTime } from "../../text/format.ts";
import { DeliveryMark } from "./DeliveryNote.tsx";
import { getTimeMs } from "./layout.ts";

/** The corner of a bubble: its time, its expiry and how far it has come. The message's menu has all that in words. */
export function MessageStatus({ message }: { message: Message }): ReactNode {
  const { delivery, expiresMs, isPending, isPost, isDeleted } = message;
  const isDown = useStore(connection) === "down";
  const isFailed = delivery?.state === DeliveryState.FAILED;
  const isWaiting = isPending && !isFailed;
  const timeMs = getTimeMs(message);
  const expiry = expiresMs > 0n && `expires ${formatDateTime(expiresMs)}`;
  return (
    <p className="ms-auto flex items-center gap-1 text-[0.6875rem] leading-4.5 whitespace-nowrap text-muted-foreground select-none">
      {isPost && <span>Post ·</span>}
      {/* Online, the words would make each new bubble twitch. */}
      {isWaiting && <span className={isDown ? undefined : "sr-only"}> Not sent yet </span>}
      {!(isWaiting && isDown) && (
        <time dateTime={new Date(timeMs).toISOString()} title={formatDateTime(BigInt(timeMs))}>
          {" "}
          {formatTime(timeMs)}{" "}
        </time>
      )}
      {expiry && (
        <span title={expiry}>
          <Timer aria-hidden className="size-3" />
          <span className="sr-only">{expiry} </span>
        </span>
      )}
      {delivery && !isDeleted && !isFailed && <DeliveryMark delivery={delivery} />}
    </p>
  );
}

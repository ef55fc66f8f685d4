import { DeliveryState, type MessageDelivery } from "@vivim/client/protos/message_pb.js";
import { Check, CheckCheck, CircleAlert, Clock } from "lucide-react";
import type { ReactNode } from "react";
import { cn } from "../../ui/cn.ts";
import { describeDelivery } from "./describe.ts";

const ICONS = {
  [DeliveryState.UNSPECIFIED]: Clock,
  [DeliveryState.WAITING]: Clock,
  [DeliveryState.SENT]: Check,
  [DeliveryState.DELIVERED]: CheckCheck,
  [DeliveryState.FAILED]: CircleAlert,
};

/** How far one of the user's messages has come. The words carry it, and the icon only repeats them. */
export function DeliveryNote({ delivery }: { delivery: MessageDelivery }): ReactNode {
  const Icon = ICONS[delivery.state];
  const isFailed = delivery.state === DeliveryState.FAILED;
  return (
    <span className={cn(isFailed ? "text-destructive" : "whitespace-nowrap")}>
      <Icon aria-hidden className="me-0.5 inline size-3.5 align-[-0.2em]" />
      <bdi>{describeDelivery(delivery)}</bdi>
    </span>
  );
}

/** The icon alone, for the corner of a bubble. A screen reader and a tooltip get the words. */
export function DeliveryMark({ delivery }: { delivery: MessageDelivery }): ReactNode {
  const Icon = ICONS[delivery.state];
  const words = describeDelivery(delivery);
  return (
    <span title={words} className={cn(delivery.state === DeliveryState.DELIVERED && "text-primary")}>
      <Icon aria-hidden className="size-3.5" />
      <span className="sr-only">{words}</span>
    </span>
  );
}

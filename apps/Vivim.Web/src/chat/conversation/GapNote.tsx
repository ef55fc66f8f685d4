import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { CircleDashed } from "lucide-react";
import type { ReactNode } from "react";
import { requireSession } from "../../device/device.ts";
import { usePersonLabel } from "../ChatIdentity.tsx";
import { describeGap } from "./describe.ts";

type Props = { message: Message; isRequest?: boolean };

/** Stands for what this browser cannot read. Its frame is one that no text can have. */
export function GapNote({ message, isRequest = false }: Props): ReactNode {
  const { sender } = message;
  const name = usePersonLabel(sender);
  return (
    <p className="flex max-w-full gap-2 rounded-2xl border border-dashed border-input px-3.5 py-2 text-sm text-muted-foreground">
      <CircleDashed aria-hidden className="mt-0.5 size-4 shrink-0" />
      <span className="min-w-0 wrap-anywhere">
        {describeGap(message, { name, isOwn: sender === requireSession().did, isRequest })}
      </span>
    </p>
  );
}

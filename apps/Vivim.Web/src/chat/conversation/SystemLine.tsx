import { MessagePrimitive } from "@assistant-ui/react";
import { isKeyChange } from "@vivim/client/internal/messages/events/system-messages.ts";
import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { isDid } from "@vivim/client/internal/protocol/did.ts";
import { KeyRound } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { requireSession } from "../../device/device.ts";
import { formatDateTime } from "../../text/format.ts";
import { formatName } from "../../text/plain.ts";
import { AiBadge, PersonName } from "../ChatIdentity.tsx";

const VERBS: Record<string, string> = {
  create: "created the circle",
  invite: "invited",
  join: "joined",
  leave: "left",
  remove: "removed",
  release: "passed the circle on from",
  rename: "renamed the circle to",
  move: "moved the circle",
  "lose-membership": "must be invited again, since the circle's operator has lost data",
};

/** A change of the members, the name or a key. It stands outside the bubbles, so that no text can pass for one. */
export function SystemLine({ message }: { message: Message }): ReactNode {
  return (
    <MessagePrimitive.Root
      title={formatDateTime(message.sequence / 1_000n)}
      className="overflow-hidden px-4 py-0.5 text-center text-[0.8125rem] text-muted-foreground"
    >
      {isKeyChange(message) ? <KeyChange sender={message.sender} /> : <RosterChange message={message} />}
    </MessagePrimitive.Root>
  );
}

function KeyChange({ sender }: { sender: string }): ReactNode {
  return (
    <>
      <KeyRound aria-hidden className="me-1 inline size-3.5 align-[-0.2em]" />
      {sender === requireSession().did ? "You" : <Person did={sender} />} changed to a new key
    </>
  );
}

function RosterChange({ message: { sender, content, metadata } }: { message: Message }): ReactNode {
  const { action, persons, role, name } = metadata ?? {};
  const named = (Array.isArray(persons) ? persons : []).filter(
    (one) => typeof one === "string" && isDid(one),
  ) as string[];
  return (
    <>
      <Person did={sender} /> {content.ai && <AiBadge name={content.ai} />}{" "}
      {VERBS[`${action}`] ?? `gave the role ${role} to`}{" "}
      {action === "rename" && (
        <q>
          <bdi className="font-semibold">{formatName(`${name}`)}</bdi>
        </q>
      )}
      {named.map((did, index) => (
        <span key={did}>
          {index > 0 && ", "}
          <Person did={did} />
        </span>
      ))}
    </>
  );
}

function Person({ did }: { did: string }): ReactNode {
  return (
    <Link href={`/profile/${did}`} className="font-semibold text-foreground hover:underline">
      <PersonName did={did} />
    </Link>
  );
}

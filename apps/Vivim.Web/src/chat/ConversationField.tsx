import { findCircle } from "@vivim/client/internal/messages/events/conversation.ts";
import type { Conversation } from "@vivim/client/internal/messages/history.ts";
import { CircleRole } from "@vivim/client/protos/circle_pb.js";
import type { ReactNode } from "react";
import { useAppearance } from "../people/appearance.ts";
import { formatPerson } from "../people/known-names.ts";
import { Field } from "../ui/field.tsx";
import { Select } from "../ui/select.tsx";
import { formatCircle } from "./ChatIdentity.tsx";
import { useConversations } from "./queries.ts";

/** Chooses one of the conversations that the user can write to. */
export function ConversationField({ value, onChange }: { value: string; onChange: (id: string) => void }): ReactNode {
  const targets = useConversations().data?.filter(({ role, isRequest }) => role >= CircleRole.MEMBER && !isRequest);
  return (
    <Field label="Conversation">
      <Select value={value} onChange={(event) => onChange(event.target.value)}>
        <option value="">Choose one</option>
        {targets?.map((one) => (
          <ConversationOption key={one.id} conversation={one} />
        ))}
      </Select>
    </Field>
  );
}

function ConversationOption({ conversation: { id, roster } }: { conversation: Conversation }): ReactNode {
  const name = useAppearance(id)?.name ?? "";
  return (
    <option value={id}>{findCircle(id) ? `Circle ${formatCircle(roster)}` : formatPerson({ did: id, name })}</option>
  );
}

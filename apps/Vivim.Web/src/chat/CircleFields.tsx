import { MAX_DESCRIPTION_LENGTH, MAX_NAME_LENGTH } from "@vivim/client/internal/messages/circles/entry.ts";
import type { CircleDraft } from "@vivim/client/internal/messages/operations.ts";
import { CircleKind } from "@vivim/client/protos/circle_pb.js";
import { X } from "lucide-react";
import type { ReactNode } from "react";
import { Name } from "../people/Name.tsx";
import { Button } from "../ui/button.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { Select } from "../ui/select.tsx";
import { Textarea } from "../ui/textarea.tsx";
import { PersonPicker } from "./PersonPicker.tsx";

/** A new circle, in the terms of the tool `create_circle`. */
export type CircleValues = { name: string; description?: string; visibility: keyof typeof KINDS; members?: string[] };

const KINDS = { private: CircleKind.PRIVATE, invite: CircleKind.INVITE, public: CircleKind.PUBLIC };

/** Turns the fields into what the device creates. */
export function toCircleDraft({ name, description = "", visibility, members = [] }: CircleValues): CircleDraft {
  return { kind: KINDS[visibility], name: name.trim(), description, members };
}

type Props = { values: CircleValues; onChange: (values: CircleValues) => void };

/** The name, the rule for joining and the first members of a circle. */
export function CircleFields({ values, onChange }: Props): ReactNode {
  const { name, description = "", visibility, members = [] } = values;
  const update = (change: Partial<CircleValues>) => onChange({ ...values, ...change });
  return (
    <>
      <Field label="Circle name" hint="Operators can read the name, the description and who is a member.">
        <Input
          required
          maxLength={MAX_NAME_LENGTH}
          value={name}
          onChange={(event) => update({ name: event.target.value })}
        />
      </Field>
      <Field label="Description">
        <Textarea
          maxLength={MAX_DESCRIPTION_LENGTH}
          className="min-h-11"
          value={description}
          onChange={(event) => update({ description: event.target.value })}
        />
      </Field>
      <Field label="Who can join">
        <Select
          value={visibility}
          onChange={(event) => update({ visibility: event.target.value as keyof typeof KINDS })}
        >
          <option value="private">Private: whom an admin invites</option>
          <option value="invite">Invite: whom any member invites</option>
          <option value="public">Public: anybody</option>
        </Select>
      </Field>
      <PersonPicker label="Invite people" excluded={members} onPick={(did) => update({ members: [...members, did] })} />
      {members.length > 0 && (
        <ul aria-label="Invited people" className="flex flex-wrap gap-2">
          {[...new Set(members)].map((did) => (
            <li key={did} className="flex max-w-full items-center rounded-full bg-muted ps-3 text-sm">
              <Name did={did} />
              <Button
                variant="ghost"
                size="icon"
                aria-label="Do not invite"
                onClick={() => update({ members: members.filter((other) => other !== did) })}
              >
                <X />
              </Button>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

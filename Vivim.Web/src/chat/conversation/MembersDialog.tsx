import { useMutation } from "@tanstack/react-query";
import { Ellipsis } from "lucide-react";
import type { ReactNode } from "react";
import { requireSession } from "../../device/device.ts";
import { CircleKind, type CircleMember, CircleRole, type Roster, RosterAction } from "../../gen/vivim/v1/circle_pb.js";
import { roleOf } from "../../messages/circles/roster.ts";
import { changeCircle } from "../../messages/operations.ts";
import { Avatar } from "../../people/Avatar.tsx";
import { NameLink } from "../../people/Name.tsx";
import { RichText } from "../../text/RichText.tsx";
import { ErrorAlert } from "../../ui/alert.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { DropdownMenu, DropdownMenuItem } from "../../ui/dropdown-menu.tsx";
import { AiBadge } from "../ChatIdentity.tsx";
import { PersonPicker } from "../PersonPicker.tsx";
import type { Agent } from "../queries.ts";

type Change = Parameters<typeof changeCircle>[1];

/** A direct conversation has no roster here. */
type Props = {
  roster: Roster | undefined;
  members: Pick<CircleMember, "person" | "role">[];
  agents: Agent[];
  onClose: () => void;
};

const formatRole = (role: CircleRole) => CircleRole[role]?.toLowerCase();

/** Who can read a conversation, AIs included. In a circle, it also changes the members. */
export function MembersDialog({ roster, members, agents, onClose }: Props): ReactNode {
  const own = roleOf(roster, requireSession().did);
  const change = useMutation({ mutationFn: (wanted: Change) => changeCircle(roster?.circle ?? "", wanted) });
  const canInvite = own >= (roster?.terms?.kind === CircleKind.PRIVATE ? CircleRole.ADMIN : CircleRole.MEMBER);
  return (
    <Dialog title="Members" onClose={onClose}>
      <RichText text={roster?.terms?.description ?? ""} />
      {canInvite && (
        <PersonPicker
          label="Invite people"
          excluded={members.map(({ person }) => person)}
          onPick={(did) => change.mutate({ action: RosterAction.INVITE, persons: [did] })}
        />
      )}
      <ErrorAlert error={change.error} />
      <ul aria-label="Members" className="grid grid-cols-1 gap-3">
        {members.map(({ person, role }) => (
          <li key={person} className="flex flex-wrap items-center gap-x-3 gap-y-1">
            <Avatar did={person} className="size-9" />
            <div className="flex w-24 grow">
              <NameLink did={person} isStacked />
            </div>
            {roster && <Badge variant="secondary">{formatRole(role)}</Badge>}
            {own >= CircleRole.ADMIN && role < own && (
              <MemberMenu member={{ person, role }} own={own} onChange={change.mutate} />
            )}
            <div className="flex w-full flex-wrap gap-1 ps-12 empty:hidden">
              {agents
                .filter((agent) => agent.person === person)
                .map(({ name }, index) => (
                  <AiBadge key={index} name={name} />
                ))}
            </div>
          </li>
        ))}
      </ul>
      {agents.length > 0 && (
        <p className="text-sm text-muted-foreground">
          An AI writes for its person, and is always marked. Whoever holds its key, usually an operator, can join this
          conversation with it.
        </p>
      )}
    </Dialog>
  );
}

type MenuProps = { member: Pick<CircleMember, "person" | "role">; own: CircleRole; onChange: (change: Change) => void };

function MemberMenu({ member, own, onChange }: MenuProps): ReactNode {
  const persons = [member.person];
  const canGiveRoles = own === CircleRole.OWNER && member.role >= CircleRole.MEMBER;
  const roles = canGiveRoles
    ? [CircleRole.MEMBER, CircleRole.ADMIN, CircleRole.OWNER].filter((role) => role !== member.role)
    : [];
  const trigger = (
    <Button variant="ghost" size="icon" aria-label="Member options">
      <Ellipsis />
    </Button>
  );
  return (
    <DropdownMenu trigger={trigger}>
      {roles.map((role) => (
        <DropdownMenuItem key={role} onSelect={() => onChange({ action: RosterAction.SET_ROLE, persons, role })}>
          Make {formatRole(role)}
        </DropdownMenuItem>
      ))}
      <DropdownMenuItem onSelect={() => onChange({ action: RosterAction.REMOVE, persons })}>Remove</DropdownMenuItem>
    </DropdownMenu>
  );
}

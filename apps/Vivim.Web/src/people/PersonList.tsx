import type { ReactNode } from "react";
import { excerpt } from "../text/plain.ts";
import { AvatarLink } from "./Avatar.tsx";
import { FollowButton } from "./FollowButton.tsx";
import { NameLink } from "./Name.tsx";
import { type Person, useProfile } from "./queries.ts";

type RowOptions = { isCompact?: boolean; areStrangers?: boolean; renderAction?: (person: Person) => ReactNode };

/** People with one action each, by default to follow them. A compact list leaves out their descriptions. */
export function PersonList({ people, ...options }: RowOptions & { people: { did: string }[] }): ReactNode {
  return (
    <ul>
      {people.map(({ did }) => (
        <PersonRow key={did} did={did} {...options} />
      ))}
    </ul>
  );
}

function PersonRow({ did, isCompact, areStrangers, renderAction }: RowOptions & { did: string }): ReactNode {
  const { data: profile } = useProfile(did);
  const person = profile ?? { did, name: "" };
  return (
    <li data-person={did} className={isCompact ? "py-2" : "border-b px-4 py-3"}>
      <div className="flex flex-wrap items-center justify-end gap-x-3 gap-y-2">
        <AvatarLink did={did} className={isCompact ? "size-9" : undefined} />
        <div className="flex w-32 grow">
          <NameLink did={did} isStacked isStranger={areStrangers} />
        </div>
        {renderAction ? renderAction(person) : !profile?.isDeleted && <FollowButton person={person} />}
      </div>
      {!isCompact && profile?.about && (
        <p dir="auto" className="mt-1 ml-14 line-clamp-2">
          {excerpt(profile.about, 200)}
        </p>
      )}
    </li>
  );
}

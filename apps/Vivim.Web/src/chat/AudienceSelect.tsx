import type { ComponentProps, ReactNode } from "react";
import { Select } from "../ui/select.tsx";
import { formatCircle } from "./ChatIdentity.tsx";
import { useJoinedCircles } from "./queries.ts";

type Props = Omit<ComponentProps<"select">, "value" | "onChange"> & {
  value: string;
  /** What shows for a value that is no choice. */
  prompt?: string;
  onChange: (audience: string) => void;
};

/** Who can read a post: "public", "friends", or a circle's conversation. Any other value stays until it is replaced. */
export function AudienceSelect({ value, prompt = "Choose a circle", onChange, ...props }: Props): ReactNode {
  const circles = useJoinedCircles() ?? [];
  const isListed = value === "public" || value === "friends" || circles.some(({ id }) => id === value);
  return (
    <Select value={value} onChange={(event) => onChange(event.target.value)} {...props}>
      {!isListed && <option value={value}>{prompt}</option>}
      <option value="public">Everybody</option>
      <option value="friends">Friends</option>
      {circles.map(({ id, roster }) => (
        <option key={id} value={id}>
          Circle {formatCircle(roster)}
        </option>
      ))}
    </Select>
  );
}

import { useQuery } from "@tanstack/react-query";
import { Heart } from "lucide-react";
import type { ReactNode } from "react";
import type { Notification } from "../gen/vivim/v1/social_pb.js";
import { parseCursor } from "../node/cursor.ts";
import { prove } from "../node/facts.ts";
import { parseReaction, stateKey } from "../protocol/records.ts";
import { excerpt } from "../text/plain.ts";

/** The emoji of a reaction. The notification lacks it, so it comes from a proof, and an empty heart holds its place. */
export function ReactionIcon({ notification: { post, actor, cursor } }: { notification: Notification }): ReactNode {
  const { data: emoji } = useQuery({
    queryKey: ["reaction", post, actor, cursor],
    async queryFn() {
      const { value } = await prove(stateKey.reaction(post, actor), parseCursor(cursor).height);
      return value && parseReaction(value);
    },
  });
  return emoji ? (
    <bdi className="overflow-hidden text-foreground">{excerpt(emoji, 2)}</bdi>
  ) : (
    <Heart className="size-4" />
  );
}

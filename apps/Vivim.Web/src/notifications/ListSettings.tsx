import { PreferenceKind } from "@vivim/client/protos/social_pb.js";
import type { ReactNode } from "react";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { KindSwitches } from "./KindSwitches.tsx";

const KINDS = {
  reply: "Replies",
  quote: "Reposts and quotes",
  mention: "Mentions",
  reaction: "Reactions",
  follow: "New followers",
  "friend-request": "Friend requests",
  "friend-accepted": "Accepted friend requests",
  "circle-invitation": "Invitations to circles",
};

/** Chooses what the Notifications page lists. */
export function ListSettings(): ReactNode {
  return (
    <Card aria-label="What is listed">
      <CardTitle>What Notifications lists</CardTitle>
      <CardDescription>
        A kind that is off is neither listed, counted nor pushed. Turning it on brings it back.
      </CardDescription>
      <KindSwitches preference={PreferenceKind.NOTIFY} legend="Listed on all your devices" kinds={KINDS} />
    </Card>
  );
}

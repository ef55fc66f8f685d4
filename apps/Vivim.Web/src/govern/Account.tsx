import { isDid } from "@vivim/client/internal/protocol/did.ts";
import type { ReactNode } from "react";
import { shortenId } from "../operate/format.ts";
import { NameLink } from "../people/Name.tsx";

/** A person, or a did:key such as a validator's. */
export function Account({ did }: { did: string }): ReactNode {
  return isDid(did) ? (
    <NameLink did={did} />
  ) : (
    <code title={did} translate="no" className="text-[0.8125rem]">
      {shortenId(did)}
    </code>
  );
}

import { REPOST_RULES_VERSION } from "@vivim/client/internal/transactions/sign.ts";
import { type ReactNode, useState } from "react";
import { RulesActivation, useRules } from "../app/RulesNotice.tsx";
import { useAppearance } from "../people/appearance.ts";
import { formatPerson } from "../people/known-names.ts";
import { Alert } from "../ui/alert.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { block } from "./blocks.ts";

type Props = { did: string; onBlocked?: () => void; onClose: () => void };

/** Says what a block does and who can tell, and offers a public one beside it. */
export default function BlockDialog({ did, onBlocked, onClose }: Props): ReactNode {
  const person = { did, name: useAppearance(did)?.name ?? "" };
  const [isPublic, setPublic] = useState(false);
  const { data: status } = useRules(REPOST_RULES_VERSION);
  return (
    <ConfirmDialog
      title={`Block ${formatPerson(person)}?`}
      description="You see none of their posts, and get no messages or calls from them, in circles either. What they send during the block is lost, even if you unblock them later."
      confirmLabel="Block"
      onConfirm={() => block(person, isPublic).then(onBlocked)}
      onClose={onClose}
    >
      <p className="text-sm">
        For all readers at your operator, they no longer follow you, and their replies in your threads are hidden. They
        are not told, but they and others can infer the block from that.
      </p>
      <label className="flex items-start gap-3 text-sm">
        <input
          type="checkbox"
          className="size-5 shrink-0 accent-primary"
          checked={isPublic}
          onChange={({ target }) => setPublic(target.checked)}
        />
        <span>
          <span className="block font-semibold">Also block publicly</span>
          At every operator, they cannot follow or mention you, nor reply to, quote, repost or react to your posts.
          Everybody can see this block, and the chain keeps its record for good.
        </span>
      </label>
      {isPublic && status && status.rulesVersion < REPOST_RULES_VERSION && (
        <Alert variant="warning">
          The node refuses a public block before rules-version {REPOST_RULES_VERSION}.{" "}
          <RulesActivation status={status} />
        </Alert>
      )}
    </ConfirmDialog>
  );
}

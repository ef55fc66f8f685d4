import type { Basis } from "@vivim/client/internal/protocol/proof.ts";
import type { PostRecord } from "@vivim/client/internal/protocol/records.ts";
import { Check, type LucideIcon, Shield, ShieldAlert, ShieldCheck, ShieldQuestion } from "lucide-react";
import { type ReactNode, useState } from "react";
import { device } from "../device/device.ts";
import { formatDateTime, pluralize } from "../text/format.ts";
import { Alert } from "../ui/alert.tsx";
import { cn } from "../ui/cn.ts";
import { Dialog } from "../ui/dialog.tsx";
import type { Verification } from "./verification.ts";

const STATES: Record<Verification["state"], { icon: LucideIcon; label: string; meaning: string; color?: string }> = {
  checking: { icon: Shield, label: "Checking", meaning: "Your browser is asking the node for a proof of this post." },
  verified: {
    icon: ShieldCheck,
    label: "Verified",
    color: "text-primary",
    meaning: "Your browser has checked that this account published exactly this post.",
  },
  stale: {
    icon: ShieldCheck,
    label: "Old proof",
    meaning: "The proof is valid, but over five minutes old. The post may have been edited or deleted since.",
  },
  wrong: {
    icon: ShieldAlert,
    label: "Wrong",
    color: "text-destructive",
    meaning: "The node sent something that the chain does not prove. Consider using another operator's node.",
  },
  "other-revision": {
    icon: ShieldQuestion,
    label: "Unverified",
    color: "text-warning",
    meaning: "The chain proves another revision than the node sent. The post may just have been edited or deleted.",
  },
  "no-text": {
    icon: ShieldQuestion,
    label: "Unverified",
    meaning: "The author and the time are proven, but the node does not have the text.",
  },
  unavailable: {
    icon: ShieldQuestion,
    label: "Unverified",
    color: "text-warning",
    meaning: "No proof has arrived, so you have only the node's word for this post.",
  },
};

/** Shows what the browser has found out about a post, and opens to what that rests on. */
export function ProofBadge({ verification }: { verification: Verification }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const { icon: Icon, label, meaning, color } = STATES[verification.state];
  const { work } = device.genesis;
  const isRoutine = verification.state === "verified" || verification.state === "checking";
  return (
    <>
      <button
        type="button"
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
        className={cn(
          "flex h-8 shrink-0 items-center gap-1 rounded-full px-2 text-xs font-medium text-muted-foreground hover:bg-muted",
          color,
        )}
      >
        <Icon className="size-4" />
        <span className={cn(isRoutine && "max-sm:sr-only")}>{label}</span>
      </button>
      {isOpen && (
        <Dialog title={label} description={meaning} className="max-w-lg" onClose={() => setOpen(false)}>
          {work && verification.state === "checking" && (
            <Alert>A new post can be proven {work.finalityDepth + 1} blocks after it appears.</Alert>
          )}
          {"reason" in verification && <Alert variant="warning">{verification.reason}</Alert>}
          {"basis" in verification && <ProofSteps record={verification.record} basis={verification.basis} />}
        </Dialog>
      )}
    </>
  );
}

function ProofSteps({ record, basis }: { record: PostRecord; basis: Basis }): ReactNode {
  const { chainId, hash } = device.genesis;
  const isMined = "totalWork" in basis;
  return (
    <>
      <ol className="grid grid-cols-1 gap-4 text-sm">
        <Step code={record.revision.document}>The text hashes to this document.</Step>
        <Step code={record.author}>The chain's state names that document, the attachments and this author.</Step>
        <Step code={basis.blockId}>{describeBasis(basis)}</Step>
        <Step code={hash}>
          The {isMined ? "headers" : "validators"} trace back to the genesis of {chainId}, which this browser pinned on
          its first visit.
        </Step>
      </ol>
      <Alert>
        The proof does not say who is behind the account. Names, profile pictures, counts and the order of posts are the
        node's word.{isMined && " A heavier branch could exist, so compare the block's id with another node's."}
      </Alert>
    </>
  );
}

function describeBasis(basis: Basis): string {
  const block = `block ${basis.height}, on ${formatDateTime(basis.timeMs)}`;
  if ("totalWork" in basis) {
    return (
      `That state was mined into ${block}. The block is final, with ${pluralize(basis.depth, "block")} on top. ` +
      `The total work up to it is ${basis.totalWork.toLocaleString("en")} hashes.`
    );
  }
  const percent = (100n * basis.signedPower) / basis.totalPower;
  const signers = pluralize(basis.signers.length, "validator");
  return `${signers} with ${percent}% of the voting power signed that state in ${block}.`;
}

function Step({ code, children }: { code: string; children: ReactNode }): ReactNode {
  return (
    <li className="flex gap-3">
      <Check className="size-5 shrink-0 rounded-full bg-accent p-0.5 text-primary" />
      <div>
        {children}
        <code className="mt-0.5 block text-xs break-all text-muted-foreground">{code}</code>
      </div>
    </li>
  );
}

import { ShieldAlert, ShieldCheck, ShieldQuestion } from "lucide-react";
import { type ReactNode, useState } from "react";
import { device } from "../../device/device.ts";
import type { FeedPost } from "../../gen/vivim/v1/social_pb.js";
import { describe } from "../../node/errors.ts";
import { checkSignature, type Verdict } from "../../node/posts.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { useLoaded } from "../frame/hooks.ts";

type Props = { post: FeedPost; verdict: Verdict | undefined; error: unknown };

/** What the page has found out about a post. It opens to what that rests on. */
export function Seal({ post, verdict, error }: Props) {
  const [isOpen, setOpen] = useState(false);
  const state = verdict?.state ?? (error ? "unanswered" : "checking");
  const icon = state === "verified" ? <ShieldCheck className="text-primary" />
    : state === "wrong" ? <ShieldAlert className="text-destructive" />
    : <ShieldQuestion />;
  return (
    <>
      <Button variant="ghost" aria-haspopup="dialog" onClick={() => setOpen(true)}>{icon}{t.seal.names[state]}</Button>
      <Dialog title={t.seal.names[state]} isOpen={isOpen} onClose={() => setOpen(false)}>
        <p>{t.seal.meanings[state]}</p>
        {verdict && "basis" in verdict && <Grounds id={post.id} verdict={verdict} />}
        {verdict?.state === "wrong" && <p className="text-destructive">{t.problem.wrong(verdict.why)}</p>}
        {state === "unanswered" && <p>{describe(error)}</p>}
      </Dialog>
    </>
  );
}

function Grounds({ id, verdict: { record, basis } }: { id: string; verdict: Extract<Verdict, { basis: object }> }) {
  const { value: signature, error } = useLoaded(() => checkSignature(id, record), [id]);
  const { chainId, hash } = device.genesis;
  return (
    <ol className="grid list-decimal gap-3 ps-5 text-sm">
      <Step codes={[record.revision.document]}>{record.isDeleted ? t.seal.deleted : t.seal.text}</Step>
      <Step codes={[record.author, basis.blockId]}>{t.seal.state(basis.height, basis.timeMs)}</Step>
      <Step codes={basis.signers.slice(0, 8)}>{t.seal.certificate(basis.signers.length, basis.signedPower, basis.totalPower)}</Step>
      <Step codes={[hash]}>{t.seal.genesis(basis.setChanges, chainId)}</Step>
      <Step codes={signature ? [signature.signer] : []}>
        {signature ? t.seal.signature(signature.isInForce) : error ? t.seal.noSignature(describe(error)) : t.loading}
      </Step>
    </ol>
  );
}

const Step = ({ codes, children }: { codes: string[]; children: ReactNode }) => (
  <li>
    {children}
    {codes.map((code) => <code key={code} dir="ltr" className="block text-xs text-muted-foreground">{code}</code>)}
  </li>
);

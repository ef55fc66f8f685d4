import { type DomainEntry, DomainStatus } from "@vivim/client/protos/trust_pb.js";
import { type ReactNode, type SubmitEvent, useState } from "react";
import { RequireSigningKey } from "../identity/RequireSigningKey.tsx";
import { Depth } from "../outbox/Depth.tsx";
import { usePendingEntries } from "../outbox/pending.ts";
import { type Order, useOrder } from "../outbox/waiting.ts";
import { formatDateTime } from "../text/format.ts";
import { neutralizeBidi } from "../text/plain.ts";
import { Alert, ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { ConfirmDialog } from "../ui/confirm-dialog.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Dialog, DialogFooter } from "../ui/dialog.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { parseDomain } from "./domain-name.ts";

/** Claims a domain, shows what the validators need to verify it, and withdraws the claim. */
export function DomainDialog({ claim, onClose }: { claim: DomainEntry | null; onClose: () => void }): ReactNode {
  // It outlives the form, which a claim's arrival replaces.
  const order = useOrder();
  const [isWithdrawing, setWithdrawing] = useState(false);
  // A sent entry stays in the outbox until its effect has been fetched.
  const isSending = usePendingEntries().some(({ action }) => action.case === "claimDomain") || order.isPending;
  const send = (domain: string) => !isSending && order.mutate(createOrder(domain));
  return (
    <Dialog
      title="Your domain"
      description="Your profile shows a domain while the validators find your DID in its DNS. A claim is public."
      onClose={onClose}
    >
      {claim && <Claim claim={claim} />}
      <ErrorAlert error={order.error} />
      {isSending && <Depth />}
      <RequireSigningKey deed="claim or withdraw a domain">
        {claim ? (
          <DialogFooter>
            <Button variant="secondary" aria-disabled={isSending} onClick={() => setWithdrawing(!isSending)}>
              {isSending ? "Sending…" : "Withdraw claim"}
            </Button>
            {claim.status === DomainStatus.LAPSED && !isSending && (
              <Button onClick={() => send(claim.domain)}>Check again</Button>
            )}
          </DialogFooter>
        ) : (
          <ClaimForm isSending={isSending} onClaim={send} />
        )}
      </RequireSigningKey>
      {isWithdrawing && (
        <ConfirmDialog
          title="Withdraw your claim?"
          description="Your profile no longer shows the domain, and people no longer find you by it."
          confirmLabel="Withdraw"
          onConfirm={async () => send("")}
          onClose={() => setWithdrawing(false)}
        />
      )}
    </Dialog>
  );
}

/** An empty domain withdraws the claim. */
function createOrder(domain: string): Order {
  const summary = domain ? `Claim the domain ${domain}` : "Withdraw your claim to a domain";
  return { summary, action: { case: "claimDomain", value: { domain } } };
}

function Claim({ claim }: { claim: DomainEntry }): ReactNode {
  const { domain, status, finding, recordName, recordText } = claim;
  return (
    <>
      <Alert variant={status === DomainStatus.LAPSED ? "warning" : "default"} className="wrap-anywhere">
        <strong translate="no">{domain}</strong> {describeClaim(claim)}
        {finding && <p className="mt-2">This node's last check: {neutralizeBidi(finding)}</p>}
      </Alert>
      <Copyable label="Name of the TXT record" value={recordName} />
      <Copyable label="Text of the TXT record" value={recordText} />
    </>
  );
}

function describeClaim({ status, verifiedUntilMs, attestedPower, neededPower }: DomainEntry): string {
  switch (status) {
    case DomainStatus.VERIFIED:
      return `is verified until ${formatDateTime(verifiedUntilMs)}. The validators renew that while this record stays.`;
    case DomainStatus.LAPSED:
      return `${verifiedUntilMs > 0n ? "is no longer" : "could not be"} verified. Set this record, then check again.`;
    default:
      return (
        "is not verified yet. Set this record at your DNS provider. Validators with a power of " +
        `${attestedPower.toLocaleString("en")} have seen it, and it needs ${neededPower.toLocaleString("en")}.`
      );
  }
}

function ClaimForm({ isSending, onClaim }: { isSending: boolean; onClaim: (domain: string) => void }): ReactNode {
  const [typed, setTyped] = useState("");
  const [isSubmitted, setSubmitted] = useState(false);
  const domain = parseDomain(typed);

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    setSubmitted(true);
    if (domain) onClaim(domain);
  }

  return (
    <form onSubmit={submit} className="grid grid-cols-1 gap-4">
      <Field
        label="Domain"
        hint={
          domain?.includes("xn--") ? `It will be shown as ${domain}.` : "The next step shows the DNS record to set."
        }
        error={isSubmitted && !domain ? "Enter a domain such as example.com." : undefined}
      >
        <Input
          autoFocus
          inputMode="url"
          autoCapitalize="none"
          spellCheck={false}
          readOnly={isSending}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
      </Field>
      <DialogFooter>
        <Button type="submit" aria-disabled={isSending}>
          {isSending ? "Sending…" : "Claim"}
        </Button>
      </DialogFooter>
    </form>
  );
}

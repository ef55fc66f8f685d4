import { type ReactNode, useState } from "react";
import { requireSession } from "../device/device.ts";
import { ErrorAlert } from "../ui/alert.tsx";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { formatTokens } from "./format.ts";
import { useBalance, useOverview } from "./queries.ts";
import TransferDialog from "./TransferDialog.tsx";

/** The user's balance, on a chain that has tokens. */
export function TokenSettings(): ReactNode {
  return useOverview().data?.hasTokens && <Tokens />;
}

function Tokens(): ReactNode {
  const { data: balance, error } = useBalance(requireSession().did);
  const [isSending, setSending] = useState(false);
  return (
    <Card aria-label="Tokens">
      <CardTitle>Tokens</CardTitle>
      <CardDescription>Your balance is {balance === undefined ? "…" : formatTokens(balance)}.</CardDescription>
      <ErrorAlert error={error} />
      <Button variant="secondary" className="self-start" onClick={() => setSending(true)}>
        Send tokens
      </Button>
      {isSending && <TransferDialog onClose={() => setSending(false)} />}
    </Card>
  );
}

import { identifierOf } from "@vivim/client/internal/protocol/did.ts";
import { toHex } from "@vivim/client/internal/protocol/encoding.ts";
import { MAX_REASON_BYTES } from "@vivim/client/internal/protocol/records.ts";
import { Tag } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Page } from "../app/Page.tsx";
import { requireSession } from "../device/device.ts";
import { EntryStatus } from "../outbox/EntryStatus.tsx";
import { useOutbox } from "../outbox/pending.ts";
import { NameLink } from "../people/Name.tsx";
import { formatDateTime } from "../text/format.ts";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { EmptyState, QueryFallback } from "../ui/list.tsx";
import { LabeledPost } from "./LabeledPost.tsx";
import { ReasonDialog } from "./ReasonDialog.tsx";
import { Statement } from "./Statement.tsx";
import { appealLabel, getLabelId, type OwnLabel, useOwnLabels } from "./labels.ts";

/** The labels on the user's posts and profile, with their reasons and appeals. */
export default function LabelsPage(): ReactNode {
  const query = useOwnLabels();
  return (
    <Page title="Labels" hasBack>
      <p className="border-b p-4 text-sm text-muted-foreground">
        Anybody can label a post or a person. A label hides it, or warns of it, only at operators that follow the
        labeler.
      </p>
      {!query.data && <QueryFallback query={query} rows={1} />}
      {query.data?.length === 0 && <EmptyState icon={Tag} title="Nothing of yours is labeled" />}
      <ul>
        {query.data?.map((label) => (
          <LabelRow key={getLabelId(label)} label={label} />
        ))}
      </ul>
    </Page>
  );
}

function LabelRow({ label }: { label: OwnLabel }): ReactNode {
  const { target, labeler, value, reason, appeal, timeMs } = label;
  const [isAppealing, setAppealing] = useState(false);
  const isProfile = target === toHex(identifierOf(requireSession().did));
  const pending = useOutbox().find(
    ({ action }) =>
      action.case === "appeal" &&
      toHex(action.value.target) === target &&
      action.value.labeler === labeler &&
      action.value.value === value,
  );
  return (
    <li className="grid grid-cols-1 gap-2 border-b p-4">
      <h2 className="font-bold">
        Your {isProfile ? "profile" : "post"} is labeled <Badge variant="warning">{value}</Badge>
      </h2>
      {!isProfile && <LabeledPost id={target} />}
      <div className="flex flex-wrap items-baseline gap-x-1">
        By <NameLink did={labeler} isStranger />
        <span className="text-sm text-muted-foreground">{formatDateTime(BigInt(timeMs))}</span>
      </div>
      <Statement text={reason} />
      {appeal ? (
        <>
          <p>You have appealed. The label stays unless the labeler lifts it.</p>
          <Statement text={appeal} />
        </>
      ) : pending ? (
        <EntryStatus pending={pending} />
      ) : (
        <Button size="sm" className="justify-self-start" onClick={() => setAppealing(true)}>
          Appeal
        </Button>
      )}
      {isAppealing && (
        <ReasonDialog
          title="Appeal"
          description={`Say why the label is wrong, in at most ${MAX_REASON_BYTES} bytes. Your appeal is public, and you can appeal once.`}
          confirmLabel="Send appeal"
          confirmVariant="default"
          onConfirm={(typed) => appealLabel(label, typed)}
          onClose={() => setAppealing(false)}
        />
      )}
    </li>
  );
}

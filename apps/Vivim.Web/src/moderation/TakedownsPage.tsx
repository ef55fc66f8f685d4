import { useQuery } from "@tanstack/react-query";
import { type Takedown, TargetKind } from "@vivim/client/protos/moderation_pb.js";
import { ShieldCheck } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { Page } from "../app/Page.tsx";
import { queryClient } from "../node/query-client.ts";
import { formatDateTime } from "../text/format.ts";
import { Button } from "../ui/button.tsx";
import { EmptyState, QueryFallback } from "../ui/list.tsx";
import { ReasonDialog } from "./ReasonDialog.tsx";
import { Statement } from "./Statement.tsx";
import { moderation } from "./client.ts";
import { markSeen } from "./seen-takedowns.ts";

const SUBJECTS: Record<TargetKind, string> = {
  [TargetKind.UNSPECIFIED]: "Something of yours",
  [TargetKind.POST]: "Your post",
  [TargetKind.FILE]: "Your file",
  [TargetKind.PERSON]: "Your account",
};

/** What of the person's this operator no longer serves, with the reasons and their appeals. */
export default function TakedownsPage(): ReactNode {
  const query = useQuery({ queryKey: ["takedowns"], queryFn: () => moderation.listOwnTakedowns({}), staleTime: 0 });
  const takedowns = query.data?.takedowns;
  useEffect(() => {
    if (!takedowns) return;
    markSeen(takedowns);
    queryClient.setQueryData(["takedowns", "states"], takedowns);
  }, [takedowns]);
  return (
    <Page title="Takedowns" hasBack>
      {!takedowns && <QueryFallback query={query} rows={1} />}
      {takedowns?.length === 0 && <EmptyState icon={ShieldCheck} title="Nothing of yours is taken down here" />}
      <ul>
        {takedowns?.map((takedown) => (
          <OwnTakedown key={takedown.id} takedown={takedown} />
        ))}
      </ul>
    </Page>
  );
}

function OwnTakedown({ takedown }: { takedown: Takedown }): ReactNode {
  const [isAppealing, setAppealing] = useState(false);
  const { target, postedMs } = takedown;
  const [appeal] = takedown.appeals;

  async function sendAppeal(text: string): Promise<void> {
    await moderation.appealTakedown({ target, text });
    await queryClient.invalidateQueries({ queryKey: ["takedowns"] });
  }

  return (
    <li className="space-y-2 border-b p-4">
      <h2 className="font-bold">
        {SUBJECTS[takedown.kind]} {postedMs > 0 && `of ${formatDateTime(postedMs)}`} is taken down
        {takedown.isPurged && " and erased"}
      </h2>
      <p className="text-xs break-all text-muted-foreground">{target}</p>
      <p>This holds at this operator only, since {formatDateTime(takedown.createdMs)}. The reason:</p>
      <Statement text={takedown.reason} />
      {appeal ? (
        <>
          <p>{appeal.rejection ? "Your appeal is rejected:" : "Your appeal waits for a moderator:"}</p>
          <Statement text={appeal.rejection || appeal.text} />
        </>
      ) : (
        <Button size="sm" onClick={() => setAppealing(true)}>
          Appeal
        </Button>
      )}
      {isAppealing && (
        <ReasonDialog
          title="Appeal"
          description="Say why the takedown is wrong. Only the moderators see this, and you can appeal once."
          confirmLabel="Send appeal"
          confirmVariant="default"
          onConfirm={sendAppeal}
          onClose={() => setAppealing(false)}
        />
      )}
    </li>
  );
}

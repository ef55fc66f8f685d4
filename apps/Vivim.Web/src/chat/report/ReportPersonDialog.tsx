import type { Message } from "@vivim/client/internal/messages/events/view.ts";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { ReportDialog } from "../../moderation/ReportDialog.tsx";

const ChoiceDialog = lazy(() => import("./ChoiceDialog.tsx").catch(throwLoadError));

type Props = { person: string; message: Message | undefined; onClose: () => void };

/** Reports a person, with messages of the user's choice if `message` is one of theirs. */
export function ReportPersonDialog({ person, message, onClose }: Props): ReactNode {
  // A message that arrives meanwhile must not change what the user has ticked.
  const [reported] = useState(message);
  if (!reported) return <ReportDialog title="Report account" target={person} onClose={onClose} />;
  return (
    <Suspense>
      <ChoiceDialog message={reported} onClose={onClose} />
    </Suspense>
  );
}

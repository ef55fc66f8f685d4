import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Link } from "wouter";
import { Alert } from "../ui/alert.tsx";
import { isProfileElsewhere } from "./files.ts";
import { useJob } from "./jobs.ts";
import { JobStatus } from "./JobStatus.tsx";
import { MoveDialog } from "./MoveDialog.tsx";
import { closeOffer, isOfferOpen } from "./offer.ts";

/** Offers the move to a user who has recovered the account at an operator that does not keep it. */
export default function MoveOffer(): ReactNode {
  const { progress, report, error } = useJob("move");
  const [isAsking, setAsking] = useState(false);
  const { data: isDue, refetch } = useQuery({
    queryKey: ["move-offer"],
    async queryFn() {
      if (isOfferOpen() && !(await isProfileElsewhere())) closeOffer();
      return isOfferOpen();
    },
  });

  function decline(): void {
    closeOffer();
    void refetch();
  }

  if (isAsking) return <MoveDialog onClose={() => setAsking(false)} />;
  if (progress !== undefined || report || error) return <JobStatus job="move" className="m-3" />;
  if (!isDue) return null;
  return (
    <Alert variant="warning" className="m-3">
      <p>
        This operator does not keep your posts and files. They may vanish with your earlier one. To bring your messages
        and blocks too,{" "}
        <Link href="/settings" className="link underline">
          move with an export
        </Link>
        .
      </p>
      <button type="button" className="link me-4" onClick={() => setAsking(true)}>
        Move here
      </button>
      <button type="button" className="link" onClick={decline}>
        Dismiss
      </button>
    </Alert>
  );
}

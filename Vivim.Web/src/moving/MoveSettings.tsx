import type { ReactNode } from "react";
import type { Role } from "../identity/access.ts";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { type Job, startJob, useJob } from "./jobs.ts";
import { JobStatus } from "./JobStatus.tsx";

/** Moving to this operator, and taking the account away from it. */
export function MoveSettings({ role }: { role: Role | undefined }): ReactNode {
  return (
    <>
      <Card aria-label="Move">
        <CardTitle>Move to this operator</CardTitle>
        <CardDescription>
          Coming from another operator, even one that is gone? This moves your mailbox here, and collects your public
          posts and their files from the nodes that have them. Your mutes, blocks and answers to requests stay behind.
          {role === "device" && " Only the device with your signing key can move."}
        </CardDescription>
        {role === "signing-key" && <JobControls job="move" label="Move here" />}
      </Card>
      <Card aria-label="Export">
        <CardTitle>Export</CardTitle>
        <CardDescription>
          An unencrypted zip file with your public posts, files, preferences, drafts and bookmarks. Unpack it for{" "}
          <code>vivim account import</code>. It has no keys, private messages or posts, circles, threads with your
          assistant, or grants.
        </CardDescription>
        <JobControls job="export" label="Download export" />
      </Card>
    </>
  );
}

function JobControls({ job, label }: { job: Job; label: string }): ReactNode {
  const { progress } = useJob(job);
  return (
    <>
      <JobStatus job={job} />
      <Button variant="outline" className="self-start" disabled={progress !== undefined} onClick={() => startJob(job)}>
        {label}
      </Button>
    </>
  );
}

import { type ReactNode, useState } from "react";
import type { Role } from "../identity/access.ts";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import { type Job, startJob, useJob } from "./jobs.ts";
import { JobStatus } from "./JobStatus.tsx";
import { MoveDialog } from "./MoveDialog.tsx";

/** Moving to this operator, and taking the account away from it. */
export function MoveSettings({ role }: { role: Role | undefined }): ReactNode {
  return (
    <>
      <Card aria-label="Move">
        <CardTitle>Move to this operator</CardTitle>
        <CardDescription>
          Coming from another operator, even one that is gone? This moves your mailbox here, and collects your public
          posts and their files from the nodes that have them. Your messages, circles, blocks, drafts and bookmarks come
          only with an export from your old operator's app.
          {role === "device" && " Only the device with your signing key can move."}
        </CardDescription>
        {role === "signing-key" && <MoveControls />}
      </Card>
      <Card aria-label="Export">
        <CardTitle>Export</CardTitle>
        <CardDescription>
          A zip file for a move. Keep a recent one, since you can make none once your operator is gone. Your messages
          and circles in it open only with your recovery code or your present devices. Your public posts, files,
          preferences, drafts and bookmarks are unencrypted. It has no unsent or expiring messages, threads with your
          assistant, or grants.
        </CardDescription>
        <ExportControls />
      </Card>
    </>
  );
}

/** Starts an export, and shows how it goes. */
export function ExportControls(): ReactNode {
  return <JobControls job="export" label="Download export" onStart={() => startJob("export")} />;
}

function MoveControls(): ReactNode {
  const [zip, setZip] = useState<File>();
  const [recoveryCode, setRecoveryCode] = useState("");
  const [isAsking, setAsking] = useState(false);
  return (
    <>
      <Field label="Your export" hint="Optional. Choose only a file that you have downloaded yourself.">
        <Input
          type="file"
          accept=".zip"
          className="py-2 file:me-3 file:font-semibold"
          onChange={({ target }) => setZip(target.files?.[0])}
        />
      </Field>
      {zip && (
        <Field label="Recovery code" hint="It opens the export's messages, and does not leave this browser.">
          <Input
            autoCorrect="off"
            spellCheck={false}
            className="font-mono"
            value={recoveryCode}
            onChange={({ target }) => setRecoveryCode(target.value)}
          />
        </Field>
      )}
      <JobControls job="move" label="Move here" onStart={() => setAsking(true)} />
      {isAsking && <MoveDialog source={zip && { zip, recoveryCode }} onClose={() => setAsking(false)} />}
    </>
  );
}

function JobControls({ job, label, onStart }: { job: Job; label: string; onStart: () => void }): ReactNode {
  const { progress } = useJob(job);
  return (
    <>
      <JobStatus job={job} />
      <Button variant="outline" className="self-start" disabled={progress !== undefined} onClick={onStart}>
        {label}
      </Button>
    </>
  );
}

import { type ReactNode, useRef, useState } from "react";
import type { Role } from "../identity/access.ts";
import { Button } from "../ui/button.tsx";
import { Card, CardDescription, CardTitle } from "../ui/card.tsx";
import { Field } from "../ui/field.tsx";
import { Input } from "../ui/input.tsx";
import type { ChosenExport } from "./export-files.ts";
import { type Job, startJob, useJob } from "./jobs.ts";
import { JobStatus } from "./JobStatus.tsx";
import { MoveDialog } from "./MoveDialog.tsx";

const FILE_INPUT = "py-2 file:me-3 file:font-semibold";

/** React's types lack this attribute. */
const FOLDER_CHOICE = { webkitdirectory: "" };

/** Moving to this operator, and taking the account away from it. */
export function MoveSettings({ role }: { role: Role | undefined }): ReactNode {
  return (
    <>
      <Card aria-label="Move">
        <CardTitle>Move to this operator</CardTitle>
        <CardDescription>
          Coming from another operator, even one that is gone? This moves your mailbox here, and collects your public
          posts and their files from the nodes that have them. Your messages, circles, blocks, drafts and bookmarks come
          only with an export, from the app or the command line.
          {role === "device" && " Only the device with your signing key can move."}
        </CardDescription>
        {role === "signing-key" && <MoveControls />}
      </Card>
      <Card aria-label="Export">
        <CardTitle>Export</CardTitle>
        <CardDescription>
          A zip file to read in any browser, and for a move. Keep a recent one, since you can make none once your
          operator is gone. Your public posts, files, follows and preferences in it are unencrypted. Your messages,
          circles, drafts and bookmarks open only with your recovery code or your present devices, unless you add a
          readable copy. It has no unsent or expiring messages, or grants.
        </CardDescription>
        <ExportControls isPrivateAtFirst={false} />
      </Card>
    </>
  );
}

/** Starts an export, and shows how it goes. `isPrivateAtFirst` suits an account that will have no keys left. */
export function ExportControls({ isPrivateAtFirst }: { isPrivateAtFirst: boolean }): ReactNode {
  const [withPrivate, setWithPrivate] = useState(isPrivateAtFirst);
  return (
    <>
      <label className="flex items-center gap-3 font-medium">
        <input
          type="checkbox"
          className="size-5 shrink-0 accent-primary"
          checked={withPrivate}
          onChange={({ target }) => setWithPrivate(target.checked)}
        />
        Add my messages and notes, readable by anybody who has the file
      </label>
      <JobControls job="export" label="Download export" onStart={() => startJob("export", { withPrivate })} />
    </>
  );
}

function MoveControls(): ReactNode {
  const [chosen, setChosen] = useState<ChosenExport>();
  const [recoveryCode, setRecoveryCode] = useState("");
  const [isAsking, setAsking] = useState(false);
  const zipInput = useRef<HTMLInputElement>(null);
  const folderInput = useRef<HTMLInputElement>(null);

  function choose(choice: ChosenExport | undefined, other: HTMLInputElement | null): void {
    if (other) other.value = "";
    setChosen(choice);
  }

  return (
    <>
      <Field label="Your export" hint="Optional. Choose only a zip file that you have made yourself.">
        <Input
          ref={zipInput}
          type="file"
          accept=".zip"
          className={FILE_INPUT}
          onChange={({ target }) => choose(target.files?.[0], folderInput.current)}
        />
      </Field>
      <Field label="Or its folder" hint="As the command line writes it.">
        <Input
          ref={folderInput}
          type="file"
          {...FOLDER_CHOICE}
          className={FILE_INPUT}
          onChange={({ target }) => choose(target.files?.length ? [...target.files] : undefined, zipInput.current)}
        />
      </Field>
      {chosen && (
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
      {isAsking && <MoveDialog source={chosen && { chosen, recoveryCode }} onClose={() => setAsking(false)} />}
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

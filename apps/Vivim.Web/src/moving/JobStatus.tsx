import type { ReactNode } from "react";
import { Link } from "wouter";
import { describeError } from "../node/errors.ts";
import { pluralize } from "../text/format.ts";
import { Alert } from "../ui/alert.tsx";
import { Progress } from "../ui/progress.tsx";
import type { MissingFile } from "./files.ts";
import { dismissJob, isComplete, type Job, startJob, useJob } from "./jobs.ts";

const WORDS = {
  move: { running: "Moving your account", done: "Your mailbox is here now. This operator keeps" },
  export: { running: "Exporting your account", done: "The export has" },
};

/** The progress of a move or an export, and then what it lacks. */
export function JobStatus({ job, className }: { job: Job; className?: string }): ReactNode {
  const { progress, report, error, input } = useJob(job);
  const { running, done } = WORDS[job];
  if (progress !== undefined) {
    return (
      <Alert className={className}>
        {running}. Keep this tab open.
        <Progress label={running} value={progress} className="mt-2" />
      </Alert>
    );
  }
  if (!report && !error) return null;
  const isDone = report !== undefined && isComplete(report);
  const problemVariant = report ? "warning" : "destructive";
  return (
    <Alert variant={isDone ? "default" : problemVariant} className={className}>
      {report ? (
        <>
          <p>
            {done} {pluralize(report.files, "text or file", "texts and files")} of your account, which has{" "}
            {pluralize(report.posts, "public post")}.
          </p>
          {report.warnings.map((warning) => (
            <p key={warning} className="my-2 wrap-anywhere">
              {warning}
            </p>
          ))}
          {isDone ? <p>No file is missing.</p> : <MissingFiles files={report.missing} />}
          <p className="my-2">{report.advice}</p>
        </>
      ) : (
        <p>{describeError(error)}</p>
      )}
      {!isDone && (
        <button type="button" className="link me-4" onClick={() => startJob(job, input)}>
          Try again
        </button>
      )}
      <button type="button" className="link" onClick={() => dismissJob(job)}>
        Dismiss
      </button>
    </Alert>
  );
}

function MissingFiles({ files }: { files: MissingFile[] }): ReactNode {
  if (files.length === 0) return null;
  return (
    <>
      <p className="font-semibold">{pluralize(files.length, "file is", "files are")} missing:</p>
      <ul aria-label="Missing files" tabIndex={0} className="my-2 grid max-h-40 gap-2 overflow-y-auto wrap-anywhere">
        {files.map(({ cid, label, post, problem }) => (
          <li key={cid}>
            {post ? (
              <Link href={`/post/${post}`} className="link underline">
                {label}
              </Link>
            ) : (
              label
            )}
            : {problem}
            <code className="block text-xs">{cid}</code>
          </li>
        ))}
      </ul>
    </>
  );
}

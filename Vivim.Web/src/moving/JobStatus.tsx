import type { ReactNode } from "react";
import { Link } from "wouter";
import { describeError } from "../node/errors.ts";
import { pluralize } from "../text/format.ts";
import { Alert } from "../ui/alert.tsx";
import { Progress } from "../ui/progress.tsx";
import type { MissingFile } from "./files.ts";
import { dismissJob, type Job, startJob, useJob } from "./jobs.ts";

const WORDS = {
  move: { running: "Moving your account", done: "Your mailbox is here now. This operator keeps" },
  export: { running: "Exporting your account", done: "The export has" },
};

/** The progress of a move or an export, and then what it lacks. */
export function JobStatus({ job, className }: { job: Job; className?: string }): ReactNode {
  const { progress, report, error, source } = useJob(job);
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
  const isComplete = report?.missing.length === 0 && !report.warning;
  const problemVariant = report ? "warning" : "destructive";
  return (
    <Alert variant={isComplete ? "default" : problemVariant} className={className}>
      {report ? (
        <>
          <p>
            {done} {pluralize(report.files, "text or file", "texts and files")} of your account, which has{" "}
            {pluralize(report.posts, "public post")}. {report.warning}
          </p>
          <MissingFiles files={report.missing} />
          {report.advice && <p className="my-2">{report.advice}</p>}
        </>
      ) : (
        <p>{describeError(error)}</p>
      )}
      {!isComplete && (
        <button type="button" className="link me-4" onClick={() => startJob(job, source)}>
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
  if (files.length === 0) return <p>No file is missing.</p>;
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

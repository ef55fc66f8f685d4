// A move or an export goes on while the user opens other views, so its state lies outside of them.
import { skipToken, useQuery } from "@tanstack/react-query";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { queryClient } from "../node/query-client.ts";
import type { Report } from "./files.ts";
import type { ExportSource } from "./import.ts";

/** Each runs once at a time in a tab. */
export type Job = keyof typeof LOADERS;

/** It has `progress` while the job runs, and then a report or an error, with the source for another try. */
export type JobState = { progress?: number; report?: Report; error?: unknown; source?: ExportSource };

const LOADERS = {
  move: async () => (await import("./move.ts")).moveAccount,
  export: async () => (await import("./export.ts")).exportAccount,
};

const getKey = (job: Job) => ["job", job];
const setState = (job: Job, state: JobState) => void queryClient.setQueryData(getKey(job), state);

/** Follows a job. */
export function useJob(job: Job): JobState {
  return useQuery<JobState>({ queryKey: getKey(job), queryFn: skipToken, gcTime: Infinity }).data ?? {};
}

/** Starts a job, unless it is running. */
export function startJob(job: Job, source?: ExportSource): void {
  if (queryClient.getQueryData<JobState>(getKey(job))?.progress !== undefined) return;
  setState(job, { progress: 0 });
  LOADERS[job]()
    .then((run) => run((progress) => setState(job, { progress }), source), throwLoadError)
    .then(
      (report) => setState(job, { report, source: report.missing.length > 0 ? source : undefined }),
      (error: unknown) => setState(job, { error, source }),
    );
}

/** Forgets how a job has ended. */
export const dismissJob = (job: Job): void => setState(job, {});

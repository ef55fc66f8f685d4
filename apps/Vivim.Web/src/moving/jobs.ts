// A move or an export goes on while the user opens other views, so its state lies outside of them.
import { skipToken, useQuery } from "@tanstack/react-query";
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { queryClient } from "../node/query-client.ts";
import type { ExportInput } from "./export.ts";
import type { Report } from "./files.ts";
import type { MoveInput } from "./move.ts";

/** Each runs once at a time in a tab. */
export type Job = keyof typeof LOADERS;

/** Each job reads its own part. */
export type JobInput = MoveInput & ExportInput;

/** It has `progress` while the job runs, and then a report or an error, with the input for another try. */
export type JobState = { progress?: number; report?: Report; error?: unknown; input?: JobInput };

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

/** Whether a job has got everything. */
export const isComplete = ({ missing, warnings }: Report): boolean => missing.length + warnings.length === 0;

/** Starts a job, unless it is running. */
export function startJob(job: Job, input: JobInput = {}): void {
  if (queryClient.getQueryData<JobState>(getKey(job))?.progress !== undefined) return;
  setState(job, { progress: 0 });
  LOADERS[job]()
    .then((run) => run((progress) => setState(job, { progress }), input), throwLoadError)
    .then(
      (report) => setState(job, { report, input: isComplete(report) ? undefined : input }),
      (error: unknown) => setState(job, { error, input }),
    );
}

/** Forgets how a job has ended. */
export const dismissJob = (job: Job): void => setState(job, {});

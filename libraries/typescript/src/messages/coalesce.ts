/** Makes runs of some work take turns. However often it is asked for meanwhile, at most one further run waits. */
export function coalesce(work: () => Promise<void>): () => Promise<void> {
  let last: Promise<void> = Promise.resolve();
  let isDue = false;

  function run(): Promise<void> {
    isDue = false;
    return work();
  }

  return () => {
    if (!isDue) last = last.then(run, run);
    isDue = true;
    return last;
  };
}

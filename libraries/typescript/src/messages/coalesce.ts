/** Makes runs of some work take turns. However often it is asked for meanwhile, at most one further run waits. */
export function coalesce<T>(work: () => Promise<T>): () => Promise<T> {
  let last: Promise<T> | undefined;
  let isDue = false;

  function run(): Promise<T> {
    isDue = false;
    return work();
  }

  return () => {
    if (!isDue || !last) last = (last ?? Promise.resolve()).then(run, run);
    isDue = true;
    return last;
  };
}

// What the tabs of one browser tell each other. One tab holds the stream and one sends the outbox, for all of them.

type News = {
  /** The session has begun or ended. */
  device: null;
  /** The outbox has changed. */
  outbox: null;
  /** Why the entry that is under way has to wait. */
  delayed: string;
  /** The share of a file that the node has. */
  uploaded: { cid: string; share: number };
  /** The height of an own transaction. */
  sent: bigint;
  /** The chain has a new block. */
  block: null;
  /** Somebody has done something that concerns the person. */
  notified: null;
  connection: "up" | "down" | "other-chain";
};

// A channel does not hear itself, so the tab that speaks listens on a second one.
const [mouth, ear] = [new BroadcastChannel("vivim"), new BroadcastChannel("vivim")];

/** Tells every tab, this one included. */
export const publish = <K extends keyof News>(kind: K, value: News[K]): void => mouth.postMessage({ kind, value });

/** Returns a function that ends the listening. */
export function listen<K extends keyof News>(kind: K, handle: (value: News[K]) => void): () => void {
  const listener = ({ data }: MessageEvent) => data.kind === kind && handle(data.value);
  ear.addEventListener("message", listener);
  return () => ear.removeEventListener("message", listener);
}

/** Runs endless work in one tab at a time. When that tab closes, the browser gives the work to another. */
export const lead = (work: string, run: () => Promise<never>): Promise<never> => navigator.locks.request(work, run);

// The sound of an incoming call. It is synthesised, so the app loads no file for it.

const PERIOD_MS = 2_500;
const NOTES_HZ = [659, 880, 659, 880];
const NOTE_S = 0.2;
const VOLUME = 0.2;

/** Rings until the returned function is called. A browser keeps a tab silent until the user has touched it. */
export function playRingTone(): () => void {
  const context = new AudioContext();
  const stopped = new AbortController();

  async function ring(): Promise<void> {
    if (context.state !== "running") return void context.resume().catch(() => undefined);
    // One tab sounds for all.
    await navigator.locks.request("ring-tone", { ifAvailable: true }, async (lock) => {
      if (!lock || stopped.signal.aborted) return;
      NOTES_HZ.forEach((frequency, i) => playNote(context, frequency, context.currentTime + i * NOTE_S));
      await new Promise((resolve) => setTimeout(resolve, PERIOD_MS * 0.9));
    });
  }

  const timer = setInterval(ring, PERIOD_MS);
  context.addEventListener("statechange", ring, { signal: stopped.signal });
  void ring();
  return () => {
    stopped.abort();
    clearInterval(timer);
    void context.close();
  };
}

function playNote(context: AudioContext, frequency: number, startS: number): void {
  const oscillator = new OscillatorNode(context, { frequency });
  const envelope = new GainNode(context, { gain: 0 });
  envelope.gain.setValueAtTime(0, startS);
  envelope.gain.linearRampToValueAtTime(VOLUME, startS + 0.02);
  envelope.gain.linearRampToValueAtTime(0, startS + NOTE_S);
  oscillator.connect(envelope).connect(context.destination);
  oscillator.start(startS);
  oscillator.stop(startS + NOTE_S);
}

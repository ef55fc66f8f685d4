// The microphone and the camera during a call: switching them, and replacing one that is unplugged.
import { type Input, openDevice, openPreferred, saveChoice, stopTracks, type Tracks } from "./media.ts";

/** What the inputs tell their call. */
export type InputHandlers = {
  onChange: (tracks: Tracks) => void;
  /** A device has gone. Without an error, another one has taken its place. */
  onUnplugged: (input: Input, error?: unknown) => void;
};

/** Owns a call's tracks until `stopped` fires. Its methods throw sentences for the user. */
export class Inputs {
  readonly #handlers: InputHandlers;
  readonly #stopped: AbortSignal;
  #tracks: Tracks;
  /** Opening a device takes a while, and two at once would leave one open. */
  #changes: Promise<unknown> = Promise.resolve();

  constructor(tracks: Tracks, stopped: AbortSignal, handlers: InputHandlers) {
    this.#tracks = tracks;
    this.#stopped = stopped;
    this.#handlers = handlers;
    this.#watch("microphone");
    this.#watch("camera");
    stopped.addEventListener("abort", () => stopTracks(this.#tracks));
    // The only microphone may come back.
    navigator.mediaDevices.addEventListener("devicechange", () => this.#replaceIfEnded("microphone"), {
      signal: stopped,
    });
  }

  get tracks(): Tracks {
    return this.#tracks;
  }

  setMuted(isMuted: boolean): void {
    this.#tracks.microphone.enabled = !isMuted;
    this.#handlers.onChange(this.#tracks);
  }

  setCamera(isOn: boolean): Promise<void> {
    return this.#enqueue(async () => this.#set("camera", isOn ? await openPreferred("camera") : undefined));
  }

  /** Switches to a device, and remembers it. A camera that is off stays off. */
  choose(input: Input, id: string): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#tracks[input]) await this.#switch(input, id);
      saveChoice(input, id);
      this.#handlers.onChange(this.#tracks);
    });
  }

  async #switch(input: Input, id: string): Promise<void> {
    // Many phones cannot run two devices of a kind at once.
    this.#tracks[input]?.stop();
    try {
      this.#set(input, await openDevice(input, id));
    } catch (error) {
      await this.#reopen(input);
      throw error;
    }
  }

  async #reopen(input: Input): Promise<void> {
    if (this.#stopped.aborted) return;
    try {
      this.#set(input, await openPreferred(input));
    } catch (error) {
      if (input === "camera") this.#set(input, undefined);
      throw error;
    }
  }

  #replaceIfEnded(input: Input): void {
    this.#enqueue(async () => {
      if (this.#tracks[input]?.readyState !== "ended") return;
      await this.#reopen(input);
      this.#handlers.onUnplugged(input);
    }).catch((error: unknown) => this.#handlers.onUnplugged(input, error));
  }

  #set(input: Input, track: MediaStreamTrack | undefined): void {
    if (this.#stopped.aborted) return track?.stop();
    const former = this.#tracks[input];
    // Another microphone must not undo a mute.
    if (track && former) track.enabled = former.enabled;
    former?.stop();
    this.#tracks = { ...this.#tracks, [input]: track };
    this.#watch(input);
    this.#handlers.onChange(this.#tracks);
  }

  #watch(input: Input): void {
    this.#tracks[input]?.addEventListener("ended", () => this.#replaceIfEnded(input));
  }

  #enqueue(change: () => Promise<void>): Promise<void> {
    const done = this.#changes.then(() => (this.#stopped.aborted ? undefined : change()));
    this.#changes = done.catch(() => undefined);
    return done;
  }
}

// The WebRTC connection to one other person. It has room for video from the start, so only an ICE restart negotiates again.
import type { CallNegotiation } from "@vivim/client/protos/message_pb.js";
import type { PathEvent } from "./machine.ts";
import type { Tracks } from "./media.ts";
import { isCandidate, MAX_CANDIDATES, mergeDrafts, type NegotiationDraft } from "./negotiation.ts";

/** What a link tells its call. */
export type LinkHandlers = {
  onNegotiation: (draft: NegotiationDraft) => void;
  onPath: (event: PathEvent) => void;
  /** The other side's tracks or switches have changed. */
  onMedia: () => void;
};

/** Each signal is an entry of the conversation, so candidates wait this long for each other. */
const BATCH_MS = 300;

/** The bits of the one byte that the data channel carries. */
const IS_MUTED = 1;
const HAS_CAMERA = 2;

/** A connection, and what the other side sends over it. */
export class Link {
  audio: MediaStreamTrack | undefined;
  video: MediaStreamTrack | undefined;
  readonly #connection: RTCPeerConnection;
  readonly #channel: RTCDataChannel;
  readonly #handlers: LinkHandlers;
  readonly #isOfferer: boolean;
  #tracks: Tracks;
  #switches = 0;
  /** Browsers take a connection's steps only in order. */
  #steps: Promise<unknown> = Promise.resolve();
  #generation = 0;
  #batch: NegotiationDraft | undefined;
  #candidateCount = 0;
  #batchTimer: number | undefined;
  #isClosed = false;

  constructor(configuration: RTCConfiguration, tracks: Tracks, isOfferer: boolean, handlers: LinkHandlers) {
    this.#tracks = tracks;
    this.#handlers = handlers;
    this.#isOfferer = isOfferer;
    this.#connection = new RTCPeerConnection({ ...configuration, bundlePolicy: "max-bundle" });
    this.#connection.onicecandidate = ({ candidate }) => this.#addCandidate(candidate?.candidate ?? "");
    this.#connection.onconnectionstatechange = () => this.#reportPath();
    this.#connection.ontrack = ({ track }) => {
      this[track.kind === "audio" ? "audio" : "video"] = track;
      handlers.onMedia();
    };
    // The other side could otherwise open any number of channels.
    this.#connection.ondatachannel = ({ channel }) => channel.close();
    this.#channel = this.#connection.createDataChannel("switches", { negotiated: true, id: 0 });
    this.#channel.binaryType = "arraybuffer";
    this.#channel.onopen = () => this.#sendSwitches();
    this.#channel.onmessage = ({ data }) => this.#readSwitches(data);
    this.#channel.onclose = () => this.#reportPath();
    if (!isOfferer) return;
    for (const kind of ["audio", "video"]) this.#connection.addTransceiver(kind);
    this.#enqueue(() => this.#describe("offer", 0));
  }

  get isMuted(): boolean {
    return (this.#switches & IS_MUTED) !== 0;
  }

  get hasCamera(): boolean {
    return (this.#switches & HAS_CAMERA) !== 0;
  }

  /** Applies what the machine has accepted. The browser then takes only the certificate that the description names. */
  negotiate({ description, candidates, generation }: CallNegotiation): void {
    this.#enqueue(async () => {
      if (description.case)
        await this.#connection.setRemoteDescription({ type: description.case, sdp: description.value });
      if (description.case === "offer") await this.#describe("answer", generation);
      if (description.case && generation === 0) this.#watchHandshake();
      for (const candidate of candidates) {
        // One useless address does not spoil the others.
        await this.#connection.addIceCandidate({ candidate, sdpMLineIndex: 0 }).catch(console.warn);
      }
    });
  }

  /** Looks for a new path. Only one side ever offers, so two restarts cannot collide: the other side asks it to. */
  restart(generation: number): void {
    this.#enqueue(async () =>
      this.#isOfferer ? this.#describe("offer", generation) : this.#addToBatch({ wantsRestart: true }),
    );
  }

  /** Takes a renewed TURN credential, which a restart needs. */
  setServers(iceServers: RTCIceServer[]): void {
    try {
      this.#connection.setConfiguration({ ...this.#connection.getConfiguration(), iceServers });
    } catch (error) {
      // Some browsers keep a connection's first servers.
      console.warn(error);
    }
  }

  /** Sends other tracks from now on, and tells the other side what is switched on. */
  setTracks(tracks: Tracks): void {
    this.#tracks = tracks;
    this.#enqueue(() => this.#attachTracks());
    this.#sendSwitches();
  }

  /** Ends the connection. No handler is called afterwards. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#batchTimer);
    this.#connection.close();
  }

  #enqueue(step: () => Promise<void>): void {
    this.#steps = this.#steps.then(step).catch((error: unknown) => {
      if (this.#isClosed) return;
      console.warn(error);
      this.#handlers.onPath("failed");
    });
  }

  async #attachTracks(): Promise<void> {
    for (const transceiver of this.#connection.getTransceivers()) {
      const { microphone, camera = null } = this.#tracks;
      transceiver.direction = "sendrecv";
      await transceiver.sender.replaceTrack(transceiver.receiver.track.kind === "audio" ? microphone : camera);
    }
  }

  async #describe(type: "offer" | "answer", generation: number): Promise<void> {
    await this.#attachTracks();
    const description = await (type === "offer"
      ? this.#connection.createOffer({ iceRestart: generation > 0 })
      : this.#connection.createAnswer());
    this.#generation = generation;
    this.#candidateCount = 0;
    // A later description repeats the candidates that were gathered before it.
    const value = (description.sdp ?? "").replace(/^a=(candidate:|end-of-candidates).*\r?\n/gm, "");
    // Without `canRestart`, the app of 0.2.0 would take part in no restart.
    this.#addToBatch({ description: { case: type, value }, canRestart: true });
    await this.#connection.setLocalDescription(description);
  }

  #addCandidate(candidate: string): void {
    if (isCandidate(candidate) && this.#candidateCount++ < MAX_CANDIDATES)
      this.#addToBatch({ candidates: [candidate] });
  }

  #addToBatch(draft: NegotiationDraft): void {
    if (this.#isClosed) return;
    this.#batch = mergeDrafts(this.#batch, { ...draft, generation: this.#generation });
    this.#batchTimer ??= window.setTimeout(() => {
      if (this.#batch) this.#handlers.onNegotiation(this.#batch);
      this.#batchTimer = this.#batch = undefined;
    }, BATCH_MS);
  }

  /** Chromium may report the connection as failed before its transport shows the cause. */
  #watchHandshake(): void {
    this.#connection.sctp?.transport.addEventListener("statechange", () => this.#reportPath());
    this.#reportPath();
  }

  #reportPath(): void {
    if (this.#isClosed) return;
    const { connectionState, sctp } = this.#connection;
    // A handshake fails over a working path if a certificate is not the one that its description has named.
    if (sctp?.transport.state === "failed") this.#handlers.onPath("unproven");
    // Checks also fail while the other side, behind its NAT, still waits for the answer. Its own then revive the path.
    else if (connectionState === "failed" || connectionState === "disconnected") this.#handlers.onPath("interrupted");
    else if (this.#channel.readyState === "closed") this.#handlers.onPath("closed");
    else if (connectionState === "connected") this.#handlers.onPath("connected");
  }

  #sendSwitches(): void {
    const { microphone, camera } = this.#tracks;
    if (this.#channel.readyState !== "open") return;
    this.#channel.send(Uint8Array.of((microphone.enabled ? 0 : IS_MUTED) | (camera ? HAS_CAMERA : 0)));
  }

  #readSwitches(data: unknown): void {
    if (this.#isClosed || !(data instanceof ArrayBuffer) || data.byteLength !== 1) return;
    const switches = new DataView(data).getUint8(0) & (IS_MUTED | HAS_CAMERA);
    if (switches === this.#switches) return;
    this.#switches = switches;
    this.#handlers.onMedia();
  }
}

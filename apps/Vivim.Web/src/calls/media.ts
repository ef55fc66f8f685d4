// Opens the user's microphone and camera.

/** Each participant encodes its picture once for each other one, so it stays small. */
const CAMERA: MediaTrackConstraints = { width: { ideal: 640 }, frameRate: { ideal: 24 } };

/** What a device sends. `camera` is missing while it is off. */
export type Tracks = { microphone: MediaStreamTrack; camera?: MediaStreamTrack };

/** A kind of device, as the user reads it. */
export type Input = keyof Tracks;

/** The id of the device that the user has last chosen, if any. */
export const readChoice = (input: Input): string | undefined => localStorage.getItem(`call-${input}`) ?? undefined;

/** Makes later calls in this browser prefer a device. */
export const saveChoice = (input: Input, id: string): void => localStorage.setItem(`call-${input}`, id);

/** Opens the microphone, and the camera if it is wanted. `problem` says why only the first has succeeded. */
export async function openTracks(hasVideo: boolean): Promise<Tracks & { problem?: string }> {
  if (!isSecureContext) throw new Error("A browser allows calls only over HTTPS, or at localhost.");
  if (!navigator.mediaDevices || !globalThis.RTCPeerConnection) throw new Error("This browser has calls turned off.");
  if (!hasVideo) return { microphone: await openPreferred("microphone") };
  try {
    // One request gives one prompt.
    const stream = await navigator.mediaDevices.getUserMedia({
      ...constrain("microphone", readChoice("microphone")),
      ...constrain("camera", readChoice("camera")),
    });
    return { microphone: stream.getAudioTracks()[0]!, camera: stream.getVideoTracks()[0] };
  } catch (error) {
    const microphone = await openPreferred("microphone");
    if (isRefusal(error)) return { microphone, problem: explain("camera", error) };
    return openPreferred("camera").then(
      (camera) => ({ microphone, camera }),
      ({ message }: Error) => ({ microphone, problem: message }),
    );
  }
}

/** Opens the chosen device, or else any other. Throws a sentence for the user. */
export async function openPreferred(input: Input): Promise<MediaStreamTrack> {
  const id = readChoice(input);
  try {
    return await openDevice(input, id);
  } catch (error) {
    if (id === undefined || isRefusal((error as Error).cause)) throw error;
    return openDevice(input, undefined);
  }
}

/** Opens exactly this device, or the browser's default. Throws a sentence for the user. */
export function openDevice(input: Input, id: string | undefined): Promise<MediaStreamTrack> {
  return openTrack(input, constrain(input, id));
}

/** Opens a device that fits the constraints. Throws a sentence for the user. */
export async function openTrack(input: Input, constraints: MediaStreamConstraints): Promise<MediaStreamTrack> {
  if (!navigator.mediaDevices) throw new Error(`This browser lets no site use a ${input}.`);
  try {
    return (await navigator.mediaDevices.getUserMedia(constraints)).getTracks()[0]!;
  } catch (cause) {
    throw new Error(explain(input, cause), { cause });
  }
}

/** Releases the devices, which turns their lights off. */
export function stopTracks({ microphone, camera }: Tracks): void {
  microphone.stop();
  camera?.stop();
}

function constrain(input: Input, id: string | undefined): MediaStreamConstraints {
  // Browsers may ignore a device that is only wished for.
  const device = id === undefined ? undefined : { deviceId: { exact: id } };
  if (input === "microphone") return { audio: device ?? true };
  return { video: { ...CAMERA, ...(device ?? { facingMode: "user" }) } };
}

function isRefusal(error: unknown): boolean {
  return (error as Error | undefined)?.name === "NotAllowedError";
}

function explain(input: Input, error: unknown): string {
  switch ((error as Error).name) {
    case "NotAllowedError":
      return `This site may not use your ${input}. Allow it in the browser's settings for the site, and try again.`;
    case "NotFoundError":
      return `This device has no ${input}.`;
    case "OverconstrainedError":
      return `That ${input} is no longer plugged in.`;
    default:
      return `Your ${input} does not start. Another program may be using it.`;
  }
}

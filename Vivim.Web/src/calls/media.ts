// The user's microphone and camera.

/** Each participant encodes its picture once for each other one, so it stays small. */
const CAMERA: MediaTrackConstraints = { width: { ideal: 640 }, frameRate: { ideal: 24 }, facingMode: "user" };

/** What a device sends. `camera` is missing while it is off. */
export type Tracks = { microphone: MediaStreamTrack; camera?: MediaStreamTrack };

/** Opens the microphone, and the camera if it is wanted. `problem` says why only the first has succeeded. */
export async function openTracks(hasVideo: boolean): Promise<Tracks & { problem?: string }> {
  if (!isSecureContext) throw new Error("A browser allows calls only over HTTPS, or at localhost.");
  if (!navigator.mediaDevices || !globalThis.RTCPeerConnection) throw new Error("This browser has calls turned off.");
  let problem: string | undefined;
  if (hasVideo) {
    try {
      // One request gives one prompt.
      const stream = await navigator.mediaDevices.getUserMedia({ audio: true, video: CAMERA });
      return { microphone: stream.getAudioTracks()[0]!, camera: stream.getVideoTracks()[0] };
    } catch (error) {
      problem = explain("camera", error);
    }
  }
  return { microphone: await openTrack("microphone", { audio: true }), problem };
}

/** Opens the camera, or throws a sentence for the user. */
export function openCamera(): Promise<MediaStreamTrack> {
  return openTrack("camera", { video: CAMERA });
}

/** Releases the devices, which turns their lights off. */
export function stopTracks({ microphone, camera }: Tracks): void {
  microphone.stop();
  camera?.stop();
}

/** Opens one device, or throws a sentence for the user in which it has this name. */
export async function openTrack(name: string, constraints: MediaStreamConstraints): Promise<MediaStreamTrack> {
  if (!navigator.mediaDevices) throw new Error(`This browser lets no site use a ${name}.`);
  try {
    return (await navigator.mediaDevices.getUserMedia(constraints)).getTracks()[0]!;
  } catch (cause) {
    throw new Error(explain(name, cause), { cause });
  }
}

function explain(name: string, error: unknown): string {
  switch ((error as Error).name) {
    case "NotAllowedError":
      return `This site may not use your ${name}. Allow it in the browser's settings for the site, and try again.`;
    case "NotFoundError":
      return `This device has no ${name}.`;
    default:
      return `Your ${name} does not start. Another program may be using it.`;
  }
}

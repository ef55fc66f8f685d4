import decodeQR from "qr/decode.js";
import { type ReactNode, useEffect, useEffectEvent, useRef, useState } from "react";
import { openTrack } from "../calls/media.ts";
import { ErrorAlert } from "../ui/alert.tsx";

const INTERVAL_MS = 150;
const CAMERA: MediaTrackConstraints = { facingMode: "environment", width: { ideal: 1280 } };

/** Shows the camera's picture while it is mounted, and reports the text of each QR code in it. */
export default function QrScanner({ onRead }: { onRead: (text: string) => void }): ReactNode {
  const video = useRef<HTMLVideoElement>(null);
  const [error, setError] = useState<unknown>();
  const report = useEffectEvent(onRead);

  useEffect(() => {
    const element = video.current!;
    const opening = openTrack("camera", { video: CAMERA });
    opening.then((track) => (element.srcObject = new MediaStream([track])), setError);
    const canvas = document.createElement("canvas");
    const timer = setInterval(() => {
      const text = decodeFrame(element, canvas);
      if (text !== undefined) report(text);
    }, INTERVAL_MS);
    return () => {
      clearInterval(timer);
      opening.then((track) => track.stop()).catch(() => undefined);
    };
  }, []);

  if (error) return <ErrorAlert error={error} />;
  return (
    <video
      ref={video}
      aria-label="Camera"
      autoPlay
      muted
      playsInline
      className="mx-auto aspect-square w-full max-w-64 rounded-xl bg-black object-cover"
    />
  );
}

function decodeFrame(video: HTMLVideoElement, canvas: HTMLCanvasElement): string | undefined {
  const { videoWidth: width, videoHeight: height } = video;
  if (width === 0) return undefined;
  const context = Object.assign(canvas, { width, height }).getContext("2d", { willReadFrequently: true })!;
  context.drawImage(video, 0, 0);
  try {
    return decodeQR(context.getImageData(0, 0, width, height));
  } catch {
    // Most frames have no code.
    return undefined;
  }
}

import { type ReactNode, useEffect, useState } from "react";
import { describeError } from "../node/errors.ts";
import { Field } from "../ui/field.tsx";
import { Select } from "../ui/select.tsx";
import type { Inputs } from "./inputs.ts";
import { type Input, readChoice, type Tracks } from "./media.ts";
import { callProblem } from "./operations.ts";

const KINDS = [
  { input: "microphone", kind: "audioinput", label: "Microphone" },
  { input: "camera", kind: "videoinput", label: "Camera" },
] as const;

/** Lists the microphones and the cameras, and switches to the one that the user picks. */
export function InputChoice({ inputs, tracks }: { inputs: Inputs; tracks: Tracks }): ReactNode {
  const devices = useDevices(tracks);
  const choose = (input: Input, id: string) =>
    inputs.choose(input, id).catch((error) => callProblem.set(describeError(error)));
  return (
    <div className="mx-auto grid w-full max-w-sm grid-cols-1 gap-2">
      {KINDS.map(({ input, kind, label }) => {
        // A browser names no device of a kind until the site may use one.
        const listed = devices.filter((device) => device.kind === kind && device.deviceId);
        return (
          <Field key={input} label={label}>
            <Select
              disabled={listed.length === 0}
              value={tracks[input]?.getSettings().deviceId ?? readChoice(input) ?? ""}
              onChange={({ target }) => choose(input, target.value)}
            >
              {listed.length === 0 && <option>{tracks[input] ? "Default" : "Turn it on to choose"}</option>}
              {listed.map((device, index) => (
                <option key={device.deviceId} value={device.deviceId}>
                  {device.label || `${label} ${index + 1}`}
                </option>
              ))}
            </Select>
          </Field>
        );
      })}
    </div>
  );
}

/** Lists again with each new track too, since its permission reveals more. */
function useDevices(tracks: Tracks): MediaDeviceInfo[] {
  const [devices, setDevices] = useState<MediaDeviceInfo[]>([]);
  useEffect(() => {
    const list = () => void navigator.mediaDevices.enumerateDevices().then(setDevices, console.warn);
    list();
    navigator.mediaDevices.addEventListener("devicechange", list);
    return () => navigator.mediaDevices.removeEventListener("devicechange", list);
  }, [tracks]);
  return devices;
}

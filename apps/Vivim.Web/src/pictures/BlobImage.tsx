import { ImageOff } from "lucide-react";
import { type ComponentProps, type ReactNode, useEffect, useState } from "react";
import { cn } from "../ui/cn.ts";
import { useBlobSource } from "./blob-source.ts";
import { checkPixels, type Fit, TOO_MANY_PIXELS } from "./measure.ts";

/** `onError` is called if the picture is not shown, because of its size or because the browser cannot decode it. */
type Props = Omit<ComponentProps<"img">, "onError"> & { blob: Blob; alt: string; onError?: () => void };

/** A picture that has been checked shows at once when it is mounted again. */
const checked = new WeakMap<Blob, Fit>();

/** Shows a picture from memory, once its size is known to be safe. Every picture of a person goes through here. */
export function BlobImage({ blob, alt, onError, ...props }: Props): ReactNode {
  const fit = useFit(blob);
  const source = useBlobSource(blob);
  const isRefused = fit !== undefined && fit !== "fits";
  useEffect(() => {
    if (isRefused) onError?.();
  }, [isRefused, onError]);

  if (fit === "fits") return <img ref={source} alt={alt} onError={onError} {...props} />;
  const problem = `This picture ${fit === "too-large" ? TOO_MANY_PIXELS : "cannot be shown"}.`;
  return (
    <span className={cn("grid place-items-center", props.className)}>
      {isRefused ? <ImageOff role="img" aria-label={problem} /> : <span className="sr-only">{alt}</span>}
    </span>
  );
}

function useFit(blob: Blob): Fit | undefined {
  const [last, setLast] = useState<{ blob: Blob; fit: Fit }>();
  const fit = last?.blob === blob ? last.fit : checked.get(blob);
  useEffect(() => {
    if (fit) return;
    let isCurrent = true;
    void checkPixels(blob)
      // A chosen file may have been deleted.
      .catch((): Fit => "unknown")
      .then((found) => {
        checked.set(blob, found);
        if (isCurrent) setLast({ blob, fit: found });
      });
    return () => {
      isCurrent = false;
    };
  }, [blob, fit]);
  return fit;
}

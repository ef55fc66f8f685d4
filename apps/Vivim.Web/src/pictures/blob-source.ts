import { type RefCallback, useCallback } from "react";

/** Returns a ref that makes a blob its element's source, and releases the URL afterwards. */
export function useBlobSource(blob: Blob | undefined): RefCallback<HTMLImageElement | HTMLMediaElement> {
  return useCallback(
    (element) => {
      if (!element || !blob) return;
      const url = URL.createObjectURL(blob);
      element.src = url;
      return () => URL.revokeObjectURL(url);
    },
    [blob],
  );
}

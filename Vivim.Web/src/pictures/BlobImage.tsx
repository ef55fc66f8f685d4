import { type ComponentProps, type ReactNode, useCallback } from "react";

/** Shows a picture from memory, and releases its URL afterwards. */
export function BlobImage({ blob, alt, ...props }: ComponentProps<"img"> & { blob: Blob; alt: string }): ReactNode {
  const attach = useCallback(
    (image: HTMLImageElement) => {
      const url = URL.createObjectURL(blob);
      image.src = url;
      return () => URL.revokeObjectURL(url);
    },
    [blob],
  );
  return <img ref={attach} alt={alt} {...props} />;
}

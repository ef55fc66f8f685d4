import type { ComponentProps, ReactNode } from "react";
import { useBlobSource } from "./blob-source.ts";

/** Shows a picture from memory. */
export function BlobImage({ blob, alt, ...props }: ComponentProps<"img"> & { blob: Blob; alt: string }): ReactNode {
  return <img ref={useBlobSource(blob)} alt={alt} {...props} />;
}

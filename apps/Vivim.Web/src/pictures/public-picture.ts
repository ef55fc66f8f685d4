import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { download } from "../node/files.ts";

/** A larger picture is offered as a download. */
export const MAX_PICTURE_BYTES = 20_000_000;

/** `file` has the bytes of a picture that is not sent yet. */
type Source = { cid: string; mediaType?: string; file?: Blob };

/** An image tag detects the format. Without any type, a blob that is opened in a tab might run as the app. */
const OPAQUE = "application/octet-stream";

/** Downloads a public picture once it is wanted, and checks it against its CID. */
export function usePublicPicture({ cid, mediaType = OPAQUE, file }: Source, isWanted: boolean): UseQueryResult<Blob> {
  return useQuery({
    queryKey: ["picture", cid, mediaType],
    queryFn: async ({ signal }) => new Blob([await download(cid, MAX_PICTURE_BYTES, signal)], { type: mediaType }),
    initialData: file,
    enabled: isWanted,
    staleTime: "static",
    gcTime: 60_000,
  });
}

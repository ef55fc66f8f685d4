import { useQuery } from "@tanstack/react-query";
import { downloadFile } from "@vivim/client/internal/messages/attachments.ts";
import { toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { MessageAttachment } from "@vivim/client/protos/message_pb.js";
import { getMessageDevice } from "../../messages/device.ts";
import { getExtension, getPlayer, isPicture } from "../../pictures/formats.ts";
import { excerpt, neutralizeBidi } from "../../text/plain.ts";
import { saveFile } from "../../ui/save-file.ts";

/** A message's file. `load` fetches it, and `save` also hands it to the browser's downloads. */
export type Decrypted = {
  name: string;
  blob: Blob | undefined;
  error: unknown;
  isFetching: boolean;
  load: () => void;
  save: () => void;
};

const OPAQUE = "application/octet-stream";

/** Fetches and decrypts a file once it is wanted. All views of one file share it. */
export function useDecrypted(file: MessageAttachment, isWanted: boolean): Decrypted {
  // The sender names the type, so only those that cannot run scripts get it.
  const type = isPicture(file) || getPlayer(file.mediaType) ? file.mediaType : OPAQUE;
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: ["encrypted-file", file.cid, toHex(file.key), type],
    queryFn: async ({ signal }) => new Blob([await downloadFile(getMessageDevice(), file, signal)], { type }),
    enabled: isWanted,
    staleTime: "static",
    gcTime: 60_000,
  });

  async function save(): Promise<void> {
    const blob = data ?? (await refetch()).data;
    const name = neutralizeBidi(file.name) || `file${getExtension(file.mediaType)}`;
    if (blob) saveFile(new Blob([blob], { type: OPAQUE }), name);
  }

  const name = excerpt(file.name) || "File";
  return { name, blob: data, error, isFetching, load: () => void refetch(), save: () => void save() };
}

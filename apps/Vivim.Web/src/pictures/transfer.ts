/** Lists the files that a paste or a drop means to attach. It is empty if the browser should insert a text. */
export function listTransferredFiles(
  transfer: Pick<DataTransfer, "types" | "getData"> & { files: Iterable<File> },
): File[] {
  const { types, files } = transfer;
  const text = transfer.getData("text/plain").trim();
  // Office programs put a picture of the copied text beside the text itself. A browser's picture may bring its address.
  const isFormatted =
    types.includes("text/rtf") || (types.includes("text/html") && !/^(https?|blob|data):\S*$/.test(text));
  return text && isFormatted ? [] : [...files];
}

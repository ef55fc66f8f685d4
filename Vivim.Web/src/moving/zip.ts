// The folder of an export as a zip file.
import { Zip, ZipPassThrough } from "fflate";

/** The name of the folder. */
export const FOLDER = "vivim-account";

// The fixed parts of a zip file's records.
const END_SIGNATURE = 0x06054b50;
const END_BYTES = 22;
const DIRECTORY_ENTRY_BYTES = 46;
const LOCAL_HEADER_BYTES = 30;

/** Does not compress, since most bytes are pictures or ciphertext. A browser may keep the finished parts on disk. */
export class ZippedFolder {
  readonly #parts: Blob[] = [];
  readonly #zip = new Zip((error, bytes) => {
    if (error) throw error;
    this.#parts.push(new Blob([bytes]));
  });

  add(path: string, bytes: Uint8Array): void {
    const entry = new ZipPassThrough(`${FOLDER}/${path}`);
    // A Unix file for its owner alone.
    entry.os = 3;
    entry.attrs = 0o100600 << 16;
    this.#zip.add(entry);
    entry.push(bytes, true);
  }

  finish(): Blob {
    this.#zip.end();
    return new Blob(this.#parts, { type: "application/zip" });
  }
}

/** Lists the files that a ZippedFolder has written, or throws. Unlike fflate, it does not load them into memory. */
export async function listZipped(zip: Blob): Promise<Map<string, Blob>> {
  const end = new DataView(await zip.slice(-END_BYTES).arrayBuffer());
  if (end.getUint32(0, true) !== END_SIGNATURE) throw new Error("This is no zip file.");
  const directory = await zip.slice(end.getUint32(16, true), -END_BYTES).arrayBuffer();
  const files = new Map<string, Blob>();
  for (let offset = 0; offset < directory.byteLength;) {
    const entry = new DataView(directory, offset);
    const name = new Uint8Array(directory, offset + DIRECTORY_ENTRY_BYTES, entry.getUint16(28, true));
    const start = entry.getUint32(42, true) + LOCAL_HEADER_BYTES + name.length;
    const size = entry.getUint32(20, true);
    files.set(new TextDecoder().decode(name).slice(`${FOLDER}/`.length), zip.slice(start, start + size));
    offset += DIRECTORY_ENTRY_BYTES + name.length;
  }
  return files;
}

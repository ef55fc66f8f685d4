// The folder of an export as a zip file.
import { Zip, ZipPassThrough } from "fflate";

/** The name of the folder. */
export const FOLDER = "vivim-account";

/** Why a file is left out. */
export const TOO_LARGE = "It does not fit into a browser's export. Use “vivim account export”.";

// Without ZIP64, a file ends at 65,535 entries and 4 GiB. Files leave some of both to the pages and the history.
const LIMITS = { entries: 65_535, bytes: 4_280_000_000 };
const FILE_LIMITS = { entries: 64_000, bytes: 4_000_000_000 };

// The fixed parts of a zip file's records.
const END_SIGNATURE = 0x06054b50;
const END_BYTES = 22;
const MAX_COMMENT_BYTES = 65_535;
const DIRECTORY_ENTRY_BYTES = 46;
const LOCAL_HEADER_BYTES = 30;
const STORED = 0;

/** Opens a file of an export, or throws. */
export type FileOpener = () => Promise<Blob>;

/** Does not compress, since most bytes are pictures or ciphertext. A browser may keep the finished parts on disk. */
export class ZippedFolder {
  readonly #parts: Blob[] = [];
  readonly #used = { entries: 0, bytes: 0 };
  /** The blobs whose bytes are on their way through the zip. So a file and its named copy take room only once. */
  readonly #blobs = new WeakMap<Uint8Array, Blob>();
  readonly #zip = new Zip((error, bytes) => {
    if (error) throw error;
    this.#parts.push(this.#blobs.get(bytes) ?? new Blob([bytes]));
  });

  /** Adds what no export can do without. */
  add(path: string, bytes: Uint8Array): void {
    this.#push(path, bytes, LIMITS);
  }

  /** Adds a file, or throws if the rest of the export needs the room. */
  async addFile(path: string, file: Blob): Promise<void> {
    const bytes = new Uint8Array(await file.arrayBuffer());
    this.#blobs.set(bytes, file);
    this.#push(path, bytes, FILE_LIMITS);
  }

  finish(): Blob {
    this.#zip.end();
    return new Blob(this.#parts, { type: "application/zip" });
  }

  #push(path: string, bytes: Uint8Array, limits: typeof LIMITS): void {
    const used = this.#used;
    if (used.entries >= limits.entries || used.bytes + bytes.length > limits.bytes) throw new Error(TOO_LARGE);
    used.entries++;
    used.bytes += bytes.length;
    const entry = new ZipPassThrough(`${FOLDER}/${path}`);
    // A Unix file for its owner alone.
    entry.os = 3;
    entry.attrs = 0o100600 << 16;
    this.#zip.add(entry);
    entry.push(bytes, true);
  }
}

/** Lists a zip file's entries by path, or throws. Unlike fflate, it does not load them into memory. */
export async function listZipped(zip: Blob): Promise<Map<string, FileOpener>> {
  const end = await findEnd(zip);
  const start = end.getUint32(16, true);
  const directory = await zip.slice(start, start + end.getUint32(12, true)).arrayBuffer();
  const files = new Map<string, FileOpener>();
  for (let offset = 0; offset < directory.byteLength;) {
    const entry = new DataView(directory, offset);
    const name = new Uint8Array(directory, offset + DIRECTORY_ENTRY_BYTES, entry.getUint16(28, true));
    files.set(new TextDecoder().decode(name).replaceAll("\\", "/"), () => unpack(zip, entry));
    offset += DIRECTORY_ENTRY_BYTES + name.length + entry.getUint16(30, true) + entry.getUint16(32, true);
  }
  return files;
}

/** A comment may follow the last record. */
async function findEnd(zip: Blob): Promise<DataView> {
  const tail = await zip.slice(-END_BYTES - MAX_COMMENT_BYTES).arrayBuffer();
  for (let offset = tail.byteLength - END_BYTES; offset >= 0; offset--) {
    const end = new DataView(tail, offset);
    if (end.getUint32(0, true) === END_SIGNATURE) return end;
  }
  throw new Error("This is no zip file.");
}

async function unpack(zip: Blob, entry: DataView): Promise<Blob> {
  const offset = entry.getUint32(42, true);
  const header = new DataView(await zip.slice(offset, offset + LOCAL_HEADER_BYTES).arrayBuffer());
  const start = offset + LOCAL_HEADER_BYTES + header.getUint16(26, true) + header.getUint16(28, true);
  const packed = zip.slice(start, start + entry.getUint32(20, true));
  if (entry.getUint16(10, true) === STORED) return packed;
  const unpacked = packed.stream().pipeThrough(new DecompressionStream("deflate-raw"));
  return new Response(unpacked.pipeThrough(limitTo(entry.getUint32(24, true)))).blob();
}

/** A small entry can inflate to any size, whatever the directory states. */
function limitTo(maxBytes: number): TransformStream<Uint8Array, Uint8Array> {
  let bytes = 0;
  return new TransformStream({
    transform(chunk, output) {
      bytes += chunk.length;
      if (bytes > maxBytes) throw new Error("An entry is larger than the zip file states.");
      output.enqueue(chunk);
    },
  });
}

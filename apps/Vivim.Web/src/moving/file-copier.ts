// Makes named copies of the files that an export has under their CIDs.
import { decryptFile } from "@vivim/client/internal/messages/crypto/file-cipher.ts";
import { toHex } from "@vivim/client/internal/protocol/encoding.ts";
import type { CopyNames } from "./copy-names.ts";
import type { CopiedFile } from "./copy.ts";
import type { ZippedFolder } from "./zip.ts";

/** What the copiers of one export share. `stored` has its checked files by CID, and `lacks` takes what fails. */
export type Copying = { folder: ZippedFolder; stored: Map<string, Blob>; names: CopyNames; lacks: string[] };

export class FileCopier {
  readonly #copying: Copying;
  readonly #paths = new Map<string, string | null>();

  constructor(copying: Copying) {
    this.#copying = copying;
  }

  /** Reads a small file. */
  async read(cid: string, maxBytes: number): Promise<Uint8Array | undefined> {
    const file = this.#copying.stored.get(cid);
    return file && file.size <= maxBytes ? new Uint8Array(await file.arrayBuffer()) : undefined;
  }

  /** Adds the path of a file's copy. A file that is used again keeps its first name. `key` decrypts that of a message. */
  async copy(file: Omit<CopiedFile, "path">, start: string, key?: Uint8Array): Promise<CopiedFile> {
    const { stored, names } = this.#copying;
    const source = stored.get(file.cid);
    const id = `${file.cid} ${key ? toHex(key) : ""}`;
    if (source && !this.#paths.has(id)) {
      this.#paths.set(id, await this.#tryWrite(file.cid, source, names.nameFile(start, file), key));
    }
    return { ...file, path: this.#paths.get(id) ?? null };
  }

  async #tryWrite(cid: string, source: Blob, path: string, key: Uint8Array | undefined): Promise<string | null> {
    const { folder, lacks } = this.#copying;
    try {
      await folder.addFile(path, key ? await decryptFile(source, key) : source);
      return path;
    } catch (error) {
      lacks.push(`a readable copy of ${cid}: ${error instanceof Error ? error.message : String(error)}`);
      return null;
    }
  }
}

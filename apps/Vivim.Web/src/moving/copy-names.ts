// Names the files of a copy after what strangers may have written. It mirrors
// apps/Vivim.Cli/Commands/Syncing/Copying/CopyNames.cs.
import { getExtension } from "../pictures/formats.ts";
import type { CopiedFile } from "./copy.ts";

const MAX_WORDS_LENGTH = 40;

/** The documents whose bytes look like any zip file or text. */
const DOCUMENT_EXTENSION = /\.(?:csv|docx|epub|ics|json|md|odp|ods|odt|pptx|vcf|xlsx)$/i;

/**
 * A name has only lower-case ASCII letters, digits, hyphens and underscores, so it is the same on every file system
 * and in every link. Its extension is never that of a program or a page.
 */
export class CopyNames {
  /** The last number of each name that is taken. */
  readonly #taken = new Map<string, number>();

  /** Returns a new path for a file. `start` is a folder and a first word, so no name is one that Windows reserves. */
  nameFile(start: string, { name, alt, mediaType }: Pick<CopiedFile, "name" | "alt" | "mediaType">): string {
    const extension = DOCUMENT_EXTENSION.exec(name)?.[0].toLowerCase() ?? getExtension(mediaType);
    // A file of an unknown type keeps its former extension as a word.
    const words = extension ? name.replace(/\.[A-Za-z0-9]{1,4}$/, "") : name;
    return this.#take(start, words || alt, extension || ".bin");
  }

  /** Returns a new path for a conversation's page. */
  namePage(title: string): string {
    return this.#take("messages/chat", title, ".html");
  }

  #take(start: string, text: string, extension: string): string {
    const plain = text.normalize("NFKD").replace(/[\u0300-\u036f]/g, "");
    const words = (plain.match(/[A-Za-z0-9]+/g) ?? []).map((word) => `-${word.toLowerCase()}`).join("");
    const stem = start + words.slice(0, MAX_WORDS_LENGTH).replace(/-$/, "");
    const number = (this.#taken.get(stem + extension) ?? 0) + 1;
    this.#taken.set(stem + extension, number);
    // No word has an underscore, so a numbered name is never another's.
    return number === 1 ? stem + extension : `${stem}_${number}${extension}`;
  }
}

// Finds the files of an export in its zip file or its folder. Programs that pack and unpack may add a further folder.
import { type FileOpener, listZipped } from "./zip.ts";

/** A zip file, or all files of a folder. */
export type ChosenExport = Blob | File[];

/** Opens a file by its path in the export. Returns undefined if it is missing, or cannot be read. */
export type ExportFiles = (path: string) => Promise<Blob | undefined>;

/** An export is where one of these lies. */
const LANDMARK = /^(.*\/)?(?:account\.json|history\.bin|logs\.bin)$/;

/** Why nothing is imported. */
export const NO_EXPORT = "This file is damaged, or no export. Choose the zip file as it was downloaded, or its folder.";

/** Throws a sentence for the user unless they have chosen exactly one export. */
export async function findExport(chosen: ChosenExport): Promise<ExportFiles> {
  const files = await listFiles(chosen).catch((cause: unknown) => {
    throw new Error(NO_EXPORT, { cause });
  });
  const roots = new Set<string>();
  for (const path of files.keys()) {
    const match = LANDMARK.exec(path);
    if (match) roots.add(match[1] ?? "");
  }
  const [root, second] = [...roots].sort((a, b) => getDepth(a) - getDepth(b));
  if (root === undefined) throw new Error(NO_EXPORT);
  if (second && getDepth(second) === getDepth(root)) throw new Error("This holds several exports. Choose one of them.");
  return async (path) =>
    files
      .get(root + path)?.()
      .catch(() => undefined);
}

const getDepth = (folder: string) => folder.split("/").length;

async function listFiles(chosen: ChosenExport): Promise<Map<string, FileOpener>> {
  if (!Array.isArray(chosen)) return listZipped(chosen);
  return new Map(chosen.map((file) => [file.webkitRelativePath, async () => file]));
}

// A version of the app is named by the path of its entry script, which has a hash of all its code.

/** The Web Lock that each tab shares while it runs a version, so that the service worker keeps that version's files. */
export const getVersionLock = (entry: string): string => `version${entry}`;

/** Finds the entry script in the text of index.html. */
export function findEntry(html: string): string | undefined {
  return /<script type="module"[^>]* src="([^"]+)"/.exec(html)?.[1];
}

// Small real files. The command line's tests share the tagged ones. FFmpeg made the others from its test pattern.
import { join } from "node:path";

const SHARED = join(import.meta.dirname, "../../../tests/media");
const OWN = join(import.meta.dirname, "../fixtures");

/** The path of a file with the author "Ida Example" and a position. */
export const locateTagged = (extension: string): string => join(SHARED, `tagged.${extension}`);

/** An MP4 file with a position in its subtitles. */
export const SUBTITLED = join(OWN, "subtitled.mp4");

/** An MP4 file of MPEG-4 Part 2, which Chromium does not play. */
export const UNPLAYABLE = join(OWN, "mpeg4.mp4");

/** A GIF of three frames that loop, with the same author in a comment and in XMP. */
export const ANIMATED = join(OWN, "animated.gif");

// Small real files. The tests of both libraries share most of them: Vivim.Tests/fixtures/media/README.md.
import { join } from "node:path";

const SHARED = join(import.meta.dirname, "../../../../Vivim.Tests/fixtures/media");
const OWN = join(import.meta.dirname, "../fixtures");

/** The path of a file with the author "Ida Example" and a position. */
export const locateTagged = (extension: string): string => join(SHARED, `tagged.${extension}`);

/** An MP4 file with a position in its subtitles. */
export const SUBTITLED = join(SHARED, "subtitled.mp4");

/** An MP4 file of MPEG-4 Part 2, which Chromium does not play. */
export const UNPLAYABLE = join(OWN, "mpeg4.mp4");

/** A GIF of three frames that loop, with the same author in a comment and in XMP. */
export const ANIMATED = join(SHARED, "animated.gif");

/** A black PNG of 20,000 × 20,000 pixels, in 48 kB. */
export const HUGE = join(OWN, "huge.png");

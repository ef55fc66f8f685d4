// Erases the metadata of HEIC, AVIF, MP4, MOV and M4A files in place. Their orientation is no part of it: a picture has
// it in a property, and a video in its track's matrix.
import { type Box, listBoxes, select } from "./box.ts";
import { type FileEdits, requireIntact } from "./edits.ts";
import { cleanItems, isListOfPictures } from "./heif.ts";
import { cleanTracks } from "./tracks.ts";
import { UsedBytes } from "./used-bytes.ts";

/** Plans the changes. */
export function cleanIso(file: FileEdits): void {
  const boxes = listBoxes(file);
  const [movie] = select(boxes, "moov");
  const pictures = boxes.find(isListOfPictures);
  requireIntact(movie ?? pictures);

  const used = new UsedBytes(file);
  const itemData = pictures && cleanItems(pictures, used);
  if (movie) cleanTracks(movie, select(boxes, "moof"), used);
  used.eraseRest(select(boxes, "mdat").concat(itemData ?? []));

  const isNeeded = (box: Box) =>
    box === movie ||
    box === pictures ||
    ["ftyp", "mdat", "moof", "sidx"].includes(box.type) ||
    (box.type === "wide" && box.body === box.end);
  const { end } = boxes.findLast(isNeeded)!;
  for (const box of boxes) if (box.start < end && !isNeeded(box)) box.erase();
  file.delete(end, file.length);
}

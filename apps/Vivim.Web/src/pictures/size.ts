/** In pixels. */
export type Size = { width: number; height: number };

/** A phone's screen is at most 21:9, so anything taller is a scrolling screenshot or the like. */
const LONG_RATIO = 2.5;

/** With sides of up to 2,048, this keeps a picture within the 4,096² pixels of a canvas on iOS. */
const MAX_STRETCH = 8;

/** Whether a picture is too tall to be read when it is fitted into a screen. */
export function isLong({ width, height }: Size): boolean {
  return height > LONG_RATIO * width;
}

/** Scales a size down to `maxSide`. A long or wide picture may exceed that, so that its short side keeps half of it. */
export function scaleDown({ width, height }: Size, maxSide: number): Size {
  const [short, long] = [Math.min(width, height), Math.max(width, height)];
  const scale = Math.min(1, Math.max(maxSide / long, maxSide / 2 / short), (MAX_STRETCH * maxSide) / long);
  const resize = (side: number) => Math.max(1, Math.round(side * scale));
  return { width: resize(width), height: resize(height) };
}

/** The size of the picture whose load event this is. */
export function getLoadedSize({ target }: { target: EventTarget }): Size {
  const { naturalWidth, naturalHeight } = target as HTMLImageElement;
  return { width: naturalWidth, height: naturalHeight };
}

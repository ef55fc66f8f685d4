/** Hands bytes to the browser's downloads. They get a type that no browser shows or runs. */
export function saveFile(content: BlobPart, name: string): void {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  // The browser may first ask where to save.
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** Makes the characters visible that override or nest the direction of a text (Unicode Annex 9 §2). Right-to-left scripts need none. */
export const plain = (text: string): string => text.replace(/[\u202a-\u202e\u2066-\u2069]/g, "\ufffd");

/** The start of a DID's identifier. Nobody can afford a second identity with the same 70 bits. */
export const shortDid = (did: string): string => did.slice("did:vivim:b".length).slice(0, 14);

/** Cuts between whole characters. */
export function excerpt(text: string, length: number): string {
  const characters = [...plain(text).slice(0, 2 * length + 2)];
  return characters.length > length ? `${characters.slice(0, length).join("")}…` : characters.join("");
}

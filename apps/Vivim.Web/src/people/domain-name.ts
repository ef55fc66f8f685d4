/** The name of its TXT record must fit into the 253 characters of DNS. */
const MAX_LENGTH = 246;
const LABEL = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;

/** Parses a typed domain, or the address of its home page, into A-labels. Returns undefined if the text is none. */
export function parseDomain(typed: string): string | undefined {
  // The URL parser does the IDNA mapping, but would also drop a user, a port or a path in silence.
  const host = /^(?:https?:\/\/)?([^\s/\\:@?#%]+)\/?$/i.exec(typed.trim())?.[1];
  if (!host || !URL.canParse(`http://${host}`)) return undefined;
  const domain = new URL(`http://${host}`).hostname.replace(/\.$/, "");
  const labels = domain.split(".");
  const isName = labels.length >= 2 && labels.every((label) => LABEL.test(label)) && /\.[a-z][^.]*$/.test(domain);
  return isName && domain.length <= MAX_LENGTH ? domain : undefined;
}

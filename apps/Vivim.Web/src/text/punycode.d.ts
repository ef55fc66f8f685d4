// The package has no types of its own.
declare module "punycode.js" {
  const punycode: {
    /** Decodes a host's "xn--" labels. Throws a RangeError if one is malformed. */
    toUnicode(host: string): string;
  };
  export default punycode;
}

// Checksums as Ogg and FLAC compute them: from zero, the highest bit first. The package crc-32 has only reflected ones.

/** Returns the function for a polynomial. A narrower checksum lies in the high bits of its results. */
export function createCrc(width: number, polynomial: number): (bytes: Uint8Array) => number {
  const table = Int32Array.from({ length: 256 }, (_, byte) => {
    let crc = byte << 24;
    for (let bit = 0; bit < 8; bit++) crc = (crc << 1) ^ (crc < 0 ? polynomial << (32 - width) : 0);
    return crc;
  });
  return (bytes) => {
    let crc = 0;
    for (let i = 0; i < bytes.length; i++) crc = (crc << 8) ^ table[(crc >>> 24) ^ bytes[i]!]!;
    return crc >>> 0;
  };
}

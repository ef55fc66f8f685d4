namespace Vivim.Protocol.Media;

/// <summary>
/// A checksum as Ogg and FLAC compute it: from zero, the highest bit first. The base library has only reflected ones.
/// </summary>
internal sealed class Crc
{
    private readonly uint[] table = new uint[256];

    /// <summary>A narrower checksum lies in the high bits of the results.</summary>
    public Crc(int width, uint polynomial)
    {
        for (var i = 0u; i < table.Length; i++)
        {
            var crc = i << 24;
            for (var bit = 0; bit < 8; bit++) crc = (crc << 1) ^ ((crc >> 31) * (polynomial << (32 - width)));
            table[i] = crc;
        }
    }

    public uint Update(uint crc, ReadOnlySpan<byte> bytes)
    {
        foreach (var next in bytes) crc = (crc << 8) ^ table[(crc >> 24) ^ next];
        return crc;
    }
}

using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// The last four bytes of every page of our SQLite files: a CRC-32C of the page's place in the file and of all that is before them. So a
/// changed bit is found when the page is read, and so is a page that stands in the place of another.
/// </summary>
public static class PageChecksum
{
    /// <summary>Bytes at the end of a page that SQLite leaves free for it.</summary>
    public const int Size = sizeof(uint);

    /// <summary>
    /// Whether a page is as it was written. A page of zeros was never written: SQLite leaves such holes where it gave a page up before.
    /// </summary>
    /// <param name="page">All its bytes.</param>
    /// <param name="offset">Where it begins in the file.</param>
    public static bool Holds(ReadOnlySpan<byte> page, long offset) =>
        BinaryPrimitives.ReadUInt32LittleEndian(page[^Size..]) == Of(page[..^Size], offset) || !page.ContainsAnyExcept((byte)0);

    /// <summary>Writes the checksum at the end of a page.</summary>
    /// <param name="page">All its bytes.</param>
    /// <param name="offset">Where it begins in the file.</param>
    public static void Write(Span<byte> page, long offset) =>
        BinaryPrimitives.WriteUInt32LittleEndian(page[^Size..], Of(page[..^Size], offset));

    private static uint Of(ReadOnlySpan<byte> content, long offset)
    {
        var crc = BitOperations.Crc32C(uint.MaxValue, (ulong)offset);
        var words = MemoryMarshal.Cast<byte, ulong>(content);
        foreach (var word in words) crc = BitOperations.Crc32C(crc, word);
        foreach (var left in content[(words.Length * sizeof(ulong))..]) crc = BitOperations.Crc32C(crc, left);
        return ~crc;
    }
}

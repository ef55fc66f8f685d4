using System.Buffers.Binary;

namespace Vivim.Protocol.Media;

/// <summary>Reduces Exif data, which is a TIFF structure, to the one tag that a viewer needs.</summary>
internal static class Exif
{
    /// <summary>Cameras put the first directory well within so many bytes.</summary>
    private const int MaxBytesRead = 1 << 20;

    private const ushort OrientationTag = 0x0112;
    private const int EntrySize = 12;
    private const int ValueAt = 8;

    /// <summary>What precedes the TIFF header in JPEG, and in some files of other formats.</summary>
    public static ReadOnlySpan<byte> Prefix => "Exif\0\0"u8;

    /// <summary>A big-endian header, and a directory without entries.</summary>
    public static ReadOnlySpan<byte> Empty => "MM\0*\0\0\0\u0008\0\0\0\0\0\0"u8;

    /// <inheritdoc cref="KeepOrientation(ReadOnlySpan{byte})"/>
    public static byte[]? KeepOrientation(FileEdits file, long offset, long length) =>
        KeepOrientation(file.Read(offset, Math.Clamp(length, 0, MaxBytesRead)));

    /// <summary>Returns Exif data with only the orientation, or null if the picture needs no turning.</summary>
    public static byte[]? KeepOrientation(ReadOnlySpan<byte> exif)
    {
        if (FindOrientation(exif.StartsWith(Prefix) ? exif[Prefix.Length..] : exif) is not (> 1 and <= 8 and var turn))
        {
            return null;
        }

        // One entry, of one 16-bit number, and no next directory.
        return [.. Empty[..8], 0, 1, 0x01, 0x12, 0, 3, 0, 0, 0, 1, 0, (byte)turn, 0, 0, 0, 0, 0, 0];
    }

    private static int FindOrientation(ReadOnlySpan<byte> tiff)
    {
        if (tiff.Length < 8) return 0;
        var isLittle = tiff.StartsWith("II"u8);
        var directory = isLittle
            ? BinaryPrimitives.ReadUInt32LittleEndian(tiff[4..])
            : BinaryPrimitives.ReadUInt32BigEndian(tiff[4..]);
        if (directory > tiff.Length - 2) return 0;

        var entries = tiff[((int)directory + 2)..];
        for (int left = ReadU16(tiff[(int)directory..], isLittle); left > 0 && entries.Length >= EntrySize; left--)
        {
            if (ReadU16(entries, isLittle) == OrientationTag) return ReadU16(entries[ValueAt..], isLittle);
            entries = entries[EntrySize..];
        }

        return 0;
    }

    private static ushort ReadU16(ReadOnlySpan<byte> bytes, bool isLittle) =>
        isLittle ? BinaryPrimitives.ReadUInt16LittleEndian(bytes) : BinaryPrimitives.ReadUInt16BigEndian(bytes);
}

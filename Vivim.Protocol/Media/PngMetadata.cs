using System.Buffers.Binary;

namespace Vivim.Protocol.Media;

/// <summary>Removes the chunks of a PNG file that do not change how it looks, and what follows its last chunk.</summary>
internal static class PngMetadata
{
    private const int SignatureSize = 8;

    /// <summary>A chunk's length, type and checksum.</summary>
    private const int FrameSize = 12;

    /// <summary>The ancillary chunks for colour, transparency, size and animation.</summary>
    private static readonly HashSet<string> Needed =
    [
        "tRNS", "cHRM", "gAMA", "iCCP", "sBIT", "sRGB", "cICP", "mDCV", "cLLI", "bKGD", "hIST", "sPLT", "pHYs",
        "acTL", "fcTL", "fdAT",
    ];

    public static void Remove(FileEdits file)
    {
        for (long at = SignatureSize; at < file.Length;)
        {
            var header = file.Read(at, 8);
            long length = BinaryPrimitives.ReadUInt32BigEndian(header);
            var type = System.Text.Encoding.Latin1.GetString(header[4..]);
            var isCritical = char.IsAsciiLetterUpper(type[0]);
            if (!isCritical && !Needed.Contains(type))
            {
                var kept = type == "eXIf"
                    ? Exif.KeepOrientation(file.Read(at + 8, (int)Math.Min(length, Exif.MaxBytesRead)))
                    : null;
                file.Replace(at, FrameSize + length, kept is null ? [] : CreateChunk([.. "eXIf"u8, .. kept]));
            }

            at += FrameSize + length;
            if (type == "IEND")
            {
                file.Delete(at, file.Length - at);
                return;
            }
        }
    }

    private static byte[] CreateChunk(byte[] typeAndData)
    {
        var chunk = new byte[4 + typeAndData.Length + 4];
        BinaryPrimitives.WriteInt32BigEndian(chunk, typeAndData.Length - 4);
        typeAndData.CopyTo(chunk, 4);
        BinaryPrimitives.WriteUInt32BigEndian(chunk.AsSpan(^4), ComputeCrc32(typeAndData));
        return chunk;
    }

    private static uint ComputeCrc32(byte[] bytes)
    {
        const uint Polynomial = 0xEDB88320;
        var crc = uint.MaxValue;
        foreach (var value in bytes)
        {
            crc ^= value;
            for (var bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) * Polynomial);
        }

        return ~crc;
    }
}

using System.Buffers.Binary;

namespace Vivim.Protocol.Media;

/// <summary>Removes the chunks of a PNG file that do not change how it looks, and what follows its last chunk.</summary>
internal static class PngMetadata
{
    private const int SignatureSize = 8;

    /// <summary>A chunk's length, type and checksum.</summary>
    private const int FrameSize = 12;

    /// <summary>The chunks for pixels, colour, transparency, size and animation. CgBI marks Apple's variant.</summary>
    private static readonly HashSet<string> Needed =
    [
        "IHDR", "PLTE", "IDAT", "CgBI", "tRNS", "cHRM", "gAMA", "iCCP", "sBIT", "sRGB", "cICP", "mDCV", "cLLI", "bKGD",
        "pHYs", "acTL", "fcTL", "fdAT",
    ];

    public static void Remove(FileEdits file)
    {
        long at = SignatureSize;
        while (file.ReadText(at + 4, 4) is var type and not "IEND")
        {
            var length = file.ReadNumber(at, 4);
            if (!Needed.Contains(type))
            {
                var kept = type == "eXIf" ? Exif.KeepOrientation(file, at + 8, length) : null;
                file.Replace(at, at + FrameSize + length, kept is null ? [] : CreateChunk([.. "eXIf"u8, .. kept]));
            }

            at += FrameSize + length;
        }

        file.Replace(at, file.Length, CreateChunk([.. "IEND"u8]));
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

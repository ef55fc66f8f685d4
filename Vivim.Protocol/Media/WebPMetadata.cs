using System.Buffers.Binary;

namespace Vivim.Protocol.Media;

/// <summary>Removes the chunks of a WebP file that do not change how it looks (RFC 9649 §2).</summary>
internal static class WebPMetadata
{
    private const int RiffSizeAt = 4;
    private const int FirstChunkAt = 12;
    private const int HeaderSize = 8;
    private const int FlagsAt = FirstChunkAt + HeaderSize;
    private const int XmpFlag = 0x04;
    private const int ExifFlag = 0x08;

    private static readonly HashSet<string> Needed = ["VP8 ", "VP8L", "VP8X", "ALPH", "ANIM", "ANMF", "ICCP"];

    public static void Remove(FileEdits file)
    {
        // All chunks are read before any change, because a change is valid only with the new size.
        var chunks = ListChunks(file);
        var flags = file.Read(FlagsAt, 1)[0] & ~(XmpFlag | ExifFlag);
        foreach (var (type, start, end) in chunks.Where(chunk => !Needed.Contains(chunk.Type)))
        {
            var body = file.Read(start + HeaderSize, (int)Math.Min(end - start - HeaderSize, Exif.MaxBytesRead));
            var kept = type == "EXIF" ? Exif.KeepOrientation(body) : null;
            if (kept is not null) flags |= ExifFlag;
            file.Replace(start, end - start, kept is null ? [] : [.. "EXIF"u8, (byte)kept.Length, 0, 0, 0, .. kept]);
        }

        file.Delete(chunks[^1].End, file.Length - chunks[^1].End);
        if (chunks[0].Type == "VP8X") file.Replace(FlagsAt, 1, [(byte)flags]);
        var size = new byte[4];
        BinaryPrimitives.WriteUInt32LittleEndian(size, (uint)(file.NewLength - HeaderSize));
        file.Replace(RiffSizeAt, size.Length, size);
    }

    private static List<(string Type, long Start, long End)> ListChunks(FileEdits file)
    {
        const int MaxChunks = 100_000;
        var riffEnd = Math.Min(
            file.Length, HeaderSize + (long)BinaryPrimitives.ReadUInt32LittleEndian(file.Read(RiffSizeAt, 4)));
        var chunks = new List<(string, long, long)>();
        long at = FirstChunkAt;
        do
        {
            var header = file.Read(at, HeaderSize);
            long length = BinaryPrimitives.ReadUInt32LittleEndian(header[4..]);
            if (at + HeaderSize + length > file.Length || chunks.Count == MaxChunks)
            {
                throw new InvalidDataException("a chunk is cut short, or there are too many");
            }

            var end = Math.Min(file.Length, at + HeaderSize + length + (length % 2));
            chunks.Add((System.Text.Encoding.Latin1.GetString(header[..4]), at, end));
            at = end;
        }
        while (at < riffEnd);
        return chunks;
    }
}

using System.Buffers.Binary;

namespace Vivim.Protocol.Media;

/// <summary>Keeps the chunks that show a WebP picture (RFC 9649 §2), or that play a WAV sound.</summary>
internal static class RiffMetadata
{
    private const int FirstChunkAt = 12;
    private const int HeaderSize = 8;
    private const int FrameHeaderSize = 16;
    private const int XmpFlag = 0x04;
    private const int ExifFlag = 0x08;

    public static void RemoveFromWebP(FileEdits file)
    {
        var chunks = ListFile(file);
        FileEdits.RequireIntact(chunks is [{ Type: "VP8X" or "VP8 " or "VP8L" }, ..]);
        var flags = file.ReadByte(chunks[0].Body) & ~(XmpFlag | ExifFlag);
        foreach (var chunk in chunks)
        {
            if (chunk.Type == "ANMF")
            {
                CleanFrame(file, chunk);
            }
            else if (chunk.Type == "EXIF" && Exif.KeepOrientation(file, chunk.Body, chunk.End - chunk.Body) is { } kept)
            {
                flags |= ExifFlag;
                file.Replace(chunk.Start, chunk.End, [.. "EXIF"u8, (byte)kept.Length, 0, 0, 0, .. kept]);
            }
            else if (chunk.Type is not ("VP8 " or "VP8L" or "VP8X" or "ALPH" or "ANIM" or "ICCP"))
            {
                file.Delete(chunk.Start, chunk.End);
            }
        }

        if (chunks[0].Type == "VP8X") file.Overwrite(chunks[0].Body, chunks[0].Body + 1, (byte)flags);
        EndFile(file, chunks[^1].End);
    }

    public static void RemoveFromWave(FileEdits file)
    {
        var chunks = ListFile(file);
        FileEdits.RequireIntact(chunks.Exists(chunk => chunk.Type == "data" && chunk.End > chunk.Body));
        foreach (var chunk in chunks.Where(chunk => chunk.Type is not ("fmt " or "fact" or "data")))
        {
            file.Delete(chunk.Start, chunk.End);
        }

        EndFile(file, chunks[^1].End);
    }

    /// <summary>A frame of an animation holds chunks of its own.</summary>
    private static void CleanFrame(FileEdits file, Chunk frame)
    {
        var removedBefore = file.RemovedBytes;
        foreach (var chunk in List(file, frame.Body + FrameHeaderSize, frame.End))
        {
            if (chunk.Type is not ("VP8 " or "VP8L" or "ALPH")) file.Delete(chunk.Start, chunk.End);
        }

        WriteSize(file, frame.Start, frame.End - frame.Body - (file.RemovedBytes - removedBefore));
    }

    private static void EndFile(FileEdits file, long end)
    {
        file.Delete(end, file.Length);
        WriteSize(file, 0, file.Length - file.RemovedBytes - HeaderSize);
    }

    private static void WriteSize(FileEdits file, long chunk, long size)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, (uint)size);
        file.Replace(chunk + 4, chunk + HeaderSize, bytes);
    }

    private static List<Chunk> ListFile(FileEdits file) =>
        List(file, FirstChunkAt, Math.Min(file.Length, HeaderSize + file.ReadLittleEndian(4)));

    private static List<Chunk> List(FileEdits file, long at, long end)
    {
        var chunks = new List<Chunk>();
        while (end - at >= HeaderSize)
        {
            var type = file.ReadText(at, 4);
            var length = file.ReadLittleEndian(at + 4);
            var body = at + HeaderSize;
            // A recorder that writes to a pipe cannot know the length of its sound, and states a huge one.
            var isOpen = type == "data" && length >= 0x7FFF_0000;
            // Others state too short a length for the whole file.
            var limit = type == "data" ? file.Length : end;
            FileEdits.RequireIntact((isOpen || length <= limit - body) && chunks.Count < FileEdits.MaxParts);
            chunks.Add(new Chunk(type, at, body, Math.Min(limit, body + length + (length % 2))));
            at = chunks[^1].End;
        }

        return chunks;
    }

    /// <param name="End">Includes the byte that pads an odd length.</param>
    private sealed record Chunk(string Type, long Start, long Body, long End);
}

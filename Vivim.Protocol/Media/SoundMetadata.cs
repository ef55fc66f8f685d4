using Vivim.Protocol.Content;

namespace Vivim.Protocol.Media;

/// <summary>
/// Keeps only the frames of an MP3, AAC or FLAC sound (RFC 9639). These formats have no container, so taggers put ID3,
/// APE and other tags before and after the frames.
/// </summary>
internal static class SoundMetadata
{
    private const int Id3HeaderSize = 10;
    private const int Id3FooterFlag = 0x10;
    private const int Id3v1Size = 128;
    private const int ApeFooterSize = 32;
    private const int LastBlockFlag = 0x80;
    private const int SeekTable = 3;
    private const int ChecksumStepBytes = 64 << 10;

    /// <summary>The signature, and the block that describes the stream.</summary>
    private const int BareFlacHeaderSize = 42;

    private static readonly Crc FlacCrc = new(width: 16, polynomial: 0x8005);

    public static void Remove(FileEdits file)
    {
        var start = 0L;
        while (MeasureId3(file, start) is var size and > 0) start += size;
        var end = FindTrailingTags(file);
        FileEdits.RequireIntact(start < end);
        file.Delete(0, start);
        if (file.ReadText(start, 4) == "fLaC") CleanFlac(file, start + 4, end);
        else KeepFrames(file, start, end);
        file.Delete(end, file.Length);
    }

    /// <summary>Whether three frames of MP3 or AAC follow each other. Fewer occur by chance in other data.</summary>
    public static bool BeginsFrames(FileEdits file, long at)
    {
        for (var i = 0; i < 3; i++)
        {
            var size = MeasureFrame(file, at);
            if (size == 0) return false;
            at += size;
        }

        return true;
    }

    /// <summary>Refuses a FLAC track of a container whose header has further blocks, which may be tags.</summary>
    public static void RequireBareFlacHeader(long size)
    {
        if (size > BareFlacHeaderSize) throw new UncleanableFileException("its FLAC track has tags of its own");
    }

    private static void KeepFrames(FileEdits file, long start, long end)
    {
        var keptEnd = start;
        for (var at = start; at < end;)
        {
            var size = MeasureFrame(file, at);
            var continues = at == keptEnd;
            if (size > 0 && IsFrameEnd(file, at + size, end) && (continues || BeginsFrames(file, at)))
            {
                file.Delete(keptEnd, at);
                at += size;
                keptEnd = at;
            }
            else
            {
                at += Math.Max(MeasureId3(file, at), 1);
            }
        }

        FileEdits.RequireIntact(keptEnd > start);
        file.Delete(keptEnd, end);
    }

    /// <summary>A frame that was cut short would otherwise take in the start of the tag that follows it.</summary>
    private static bool IsFrameEnd(FileEdits file, long at, long end) =>
        at == end || (at < end && (MeasureFrame(file, at) > 0 || file.ReadText(at, 3) is "ID3" or "APE" or "TAG" or "LYR"));

    /// <returns>The length of an MP3 frame, or of an AAC frame in ADTS, or else 0.</returns>
    private static int MeasureFrame(FileEdits file, long at)
    {
        const int AdtsHeaderSize = 7;
        var header = file.ReadAtMost(at, AdtsHeaderSize);
        if (header is not [0xFF, var kind, _, _, _, _, _]) return 0;
        if ((kind & 0xF6) != 0xF0) return MediaType.Mp3FrameBytes(header) ?? 0;
        var size = ((header[3] & 3) << 11) | (header[4] << 3) | (header[5] >> 5);
        var hasSampleRate = ((header[2] >> 2) & 15) < 13;
        return hasSampleRate && size > AdtsHeaderSize ? size : 0;
    }

    /// <returns>The length of an ID3v2 tag, or else 0. Its size has seven bits in each byte.</returns>
    private static long MeasureId3(FileEdits file, long at)
    {
        var header = file.ReadAtMost(at, Id3HeaderSize);
        if (header is not [(byte)'I', (byte)'D', (byte)'3', >= 2 and <= 4, _, var flags, _, _, _, _]) return 0;
        var size = 0L;
        foreach (var digit in header[6..]) size = (size << 7) + (digit & 0x7F);
        return size + ((flags & Id3FooterFlag) == 0 ? Id3HeaderSize : 2 * Id3HeaderSize);
    }

    /// <summary>Returns where the tags of ID3v1 and APE begin that end the file.</summary>
    private static long FindTrailingTags(FileEdits file)
    {
        var end = file.Length;
        if (end >= Id3v1Size && file.ReadText(end - Id3v1Size, 3) == "TAG") end -= Id3v1Size;
        if (end < ApeFooterSize || file.ReadText(end - ApeFooterSize, 8) != "APETAGEX") return end;
        var hasHeader = (file.ReadByte(end - 9) & 0x80) != 0;
        return end - file.ReadLittleEndian(end - 20) - (hasHeader ? ApeFooterSize : 0);
    }

    /// <summary>Keeps the stream's description and its seek table, whose offsets count from the first frame.</summary>
    private static void CleanFlac(FileEdits file, long at, long end)
    {
        var first = at;
        var lastKept = at;
        for (var isLast = false; !isLast;)
        {
            var kind = file.ReadByte(at);
            var next = at + 4 + file.ReadNumber(at + 1, 3);
            if (at == first || (kind & ~LastBlockFlag) == SeekTable) lastKept = at;
            else file.Delete(at, next);
            isLast = kind >= LastBlockFlag;
            at = next;
        }

        FileEdits.RequireIntact((file.ReadByte(first) & ~LastBlockFlag) == 0 && at < end);
        file.Overwrite(lastKept, lastKept + 1, (byte)(file.ReadByte(lastKept) | LastBlockFlag));

        // A frame does not state its length, but ends with its checksum. So the checksum of whole frames is zero, and any
        // other result means that something else lies among them.
        var crc = 0u;
        for (; at < end; at += ChecksumStepBytes)
        {
            crc = FlacCrc.Update(crc, file.Read(at, Math.Min(ChecksumStepBytes, end - at)));
        }

        FileEdits.RequireIntact(crc == 0);
    }
}

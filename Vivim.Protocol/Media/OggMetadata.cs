using System.Buffers.Binary;

namespace Vivim.Protocol.Media;

/// <summary>
/// Empties the comments of an Opus or Vorbis sound in an Ogg file (RFC 3533, RFC 7845). They are the second packet, and
/// begin the second page. With a cover they fill many pages, and all later pages then get new numbers and checksums.
/// </summary>
internal static class OggMetadata
{
    private const int FlagsAt = 5;
    private const int LastPageFlag = 4;
    private const int SerialAt = 14;
    private const int SequenceAt = 18;
    private const int ChecksumAt = 22;
    private const int SegmentCountAt = 26;

    /// <summary>A packet is cut into segments of this size, and a shorter one ends it.</summary>
    private const int FullSegment = 255;

    private static readonly Crc PageCrc = new(width: 32, polynomial: 0x04C11DB7);

    /// <summary>No vendor and no comments, each as a length of zero.</summary>
    private static ReadOnlySpan<byte> EmptyOpusComments => "OpusTags\0\0\0\0\0\0\0\0"u8;

    private static ReadOnlySpan<byte> EmptyVorbisComments => "\u0003vorbis\0\0\0\0\0\0\0\0\u0001"u8;

    public static void Remove(FileEdits file)
    {
        var pages = ListPages(file);
        var codec = file.ReadText(pages[0].Body, 7);
        if (codec is not ("OpusHea" or "\u0001vorbis")) throw TrackFormat.RefuseCodec();
        FileEdits.RequireIntact(pages[0].Segments is [< FullSegment]);

        // Vorbis has a third header, which the decoder needs. The last header ends its page.
        var isOpus = codec == "OpusHea";
        var (setup, soundPage) = ReadSetup(file, pages, headers: isOpus ? 1 : 2);
        var comments = isOpus ? EmptyOpusComments : EmptyVorbisComments;
        byte[] segments = [(byte)comments.Length, .. isOpus ? [] : ListSegments(setup.Length)];
        FileEdits.RequireIntact(segments.Length <= byte.MaxValue);
        byte[] start = [.. "OggS"u8, .. new byte[10], .. file.Read(SerialAt, 4), .. new byte[8], (byte)segments.Length];
        file.Replace(pages[1].Start, pages[soundPage - 1].End, Seal([.. start, .. segments, .. comments, .. setup], 1));

        for (var i = soundPage; soundPage > 2 && i < pages.Count; i++)
        {
            var page = Seal(file.Read(pages[i].Start, pages[i].End - pages[i].Start).ToArray(), i - soundPage + 2);
            file.Replace(pages[i].Start, pages[i].Start + SegmentCountAt, page[..SegmentCountAt]);
        }

        file.Delete(pages[^1].End, file.Length);
    }

    /// <summary>Empties the comments among the three headers that Matroska stores after the first two's segments.</summary>
    public static void EraseVorbisComments(FileEdits file, long start, long end)
    {
        var at = start + 2;
        var length = 0L;
        while (file.ReadByte(at++) == FullSegment) length += FullSegment;
        length += file.ReadByte(at - 1);
        at += file.ReadByte(start + 1);
        FileEdits.RequireIntact(at + length <= end && file.ReadText(at, 7) == "\u0003vorbis");
        file.Overwrite(at, at + length, [.. EmptyVorbisComments]);
    }

    /// <summary>Passes over the headers from the second page on.</summary>
    /// <returns>The header after the comments, if any, and the index of the first page with sound.</returns>
    private static (byte[] Setup, int SoundPage) ReadSetup(FileEdits file, List<Page> pages, int headers)
    {
        var setup = new List<byte>();
        var ended = 0;
        var index = 1;
        for (; ended < headers; index++)
        {
            FileEdits.RequireIntact(index < pages.Count && setup.Count <= ushort.MaxValue);
            var at = pages[index].Body;
            foreach (var size in pages[index].Segments)
            {
                FileEdits.RequireIntact(ended < headers);
                if (ended == 1) setup.AddRange(file.Read(at, size));
                if (size < FullSegment) ended++;
                at += size;
            }
        }

        return ([.. setup], index);
    }

    private static byte[] ListSegments(int length) =>
        [.. Enumerable.Repeat((byte)FullSegment, length / FullSegment), (byte)(length % FullSegment)];

    /// <summary>Gives a page its number and its checksum.</summary>
    private static byte[] Seal(byte[] page, int sequence)
    {
        BinaryPrimitives.WriteInt32LittleEndian(page.AsSpan(SequenceAt), sequence);
        page.AsSpan(ChecksumAt, 4).Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(page.AsSpan(ChecksumAt), PageCrc.Update(0, page));
        return page;
    }

    private static List<Page> ListPages(FileEdits file)
    {
        var pages = new List<Page>();
        var serial = file.ReadNumber(SerialAt, 4);
        for (var at = 0L; file.ReadText(at, 4) == "OggS"; at = pages[^1].End)
        {
            if (file.ReadNumber(at + SerialAt, 4) != serial) throw new UncleanableFileException("it has several streams");
            var segments = file.Read(at + SegmentCountAt + 1, file.ReadByte(at + SegmentCountAt)).ToArray();
            var body = at + SegmentCountAt + 1 + segments.Length;
            pages.Add(new Page(at, body, body + segments.Sum(size => size), segments));
            FileEdits.RequireIntact(pages[^1].End <= file.Length && pages.Count <= FileEdits.MaxParts);
        }

        // What follows the stream's last page is a tag. Anywhere else it is damage, which more sound may follow.
        var isEnded = (file.ReadByte(pages[^1].Start + FlagsAt) & LastPageFlag) != 0;
        FileEdits.RequireIntact(isEnded || pages[^1].End == file.Length);
        return pages;
    }

    private sealed record Page(long Start, long Body, long End, byte[] Segments);
}

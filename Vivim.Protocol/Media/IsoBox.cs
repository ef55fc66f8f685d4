using System.Buffers.Binary;

namespace Vivim.Protocol.Media;

/// <summary>
/// A box of an ISO base media file (ISO/IEC 14496-12 §4.2). The offsets count from the start of the file.
/// </summary>
/// <param name="Body">Where the content begins.</param>
internal readonly record struct IsoBox(string Type, long Start, long Body, long End)
{
    /// <summary>The version and the flags, with which the content of many boxes begins.</summary>
    public const int VersionSize = 4;

    private const int HeaderSize = 8;

    /// <summary>
    /// Lists the boxes in a range. Fewer bytes than a header may remain, as QuickTime ends some lists with zeros.
    /// </summary>
    /// <exception cref="InvalidDataException">A box does not fit the range.</exception>
    public static IEnumerable<IsoBox> List(FileEdits file, long start, long end)
    {
        while (end - start >= HeaderSize)
        {
            var box = Read(file, start, end);
            yield return box;
            start = box.End;
        }
    }

    /// <summary>Lists the boxes within this one.</summary>
    /// <param name="skipped">The bytes of the content that precede them.</param>
    public IEnumerable<IsoBox> ListChildren(FileEdits file, int skipped = 0) => List(file, Body + skipped, End);

    /// <summary>
    /// Makes this a box of zeros that players skip. It keeps its size, since samples are found by their offsets.
    /// </summary>
    public void Erase(FileEdits file)
    {
        file.Replace(Start + 4, 4, [.. "free"u8]);
        file.Overwrite(Body, End - Body, []);
    }

    private static IsoBox Read(FileEdits file, long start, long end)
    {
        var header = file.Read(start, HeaderSize);
        var body = start + HeaderSize;
        long size = BinaryPrimitives.ReadUInt32BigEndian(header);
        if (size == 0)
        {
            size = end - start;
        }
        else if (size == 1)
        {
            size = BinaryPrimitives.ReadInt64BigEndian(file.Read(body, 8));
            body += 8;
        }

        if (size < body - start || size > end - start) throw new InvalidDataException("a box does not fit its parent");
        return new IsoBox(System.Text.Encoding.Latin1.GetString(header[4..]), start, body, start + size);
    }
}

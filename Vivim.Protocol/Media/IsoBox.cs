namespace Vivim.Protocol.Media;

/// <summary>
/// A box of an ISO base media file (ISO/IEC 14496-12 §4.2). The offsets count from the start of the file.
/// </summary>
/// <param name="Body">Where the content begins.</param>
internal sealed record IsoBox(FileEdits File, string Type, long Start, long Body, long End)
{
    /// <summary>The version and the flags, with which the content of many boxes begins.</summary>
    public const int VersionSize = 4;

    private const int HeaderSize = 8;

    public int Version => (int)ReadNumber(0, 1);

    /// <summary>Reads the header at an offset. Returns null unless a box fits between there and the end.</summary>
    public static IsoBox? TryRead(FileEdits file, long start, long end)
    {
        if (end - start < HeaderSize) return null;
        var body = start + HeaderSize;
        var size = file.ReadNumber(start, 4);
        if (size == 0)
        {
            size = end - start;
        }
        else if (size == 1)
        {
            if (end - body < 8 || file.ReadNumber(body, 2) != 0) return null;
            size = file.ReadNumber(body, 8);
            body += 8;
        }

        var fits = size >= body - start && size <= end - start;
        return fits ? new IsoBox(file, file.ReadText(start + 4, 4), start, body, start + size) : null;
    }

    /// <summary>
    /// Lists the boxes within this one. Fewer bytes than a header may remain, as QuickTime ends some lists with zeros.
    /// </summary>
    /// <param name="skipped">The bytes of the content that precede them.</param>
    public List<IsoBox> ListChildren(int skipped = 0)
    {
        var children = new List<IsoBox>();
        var at = Body + skipped;
        while (TryRead(File, at, End) is { } child && children.Count < FileEdits.MaxParts)
        {
            children.Add(child);
            at = child.End;
        }

        FileEdits.RequireIntact(End - at is >= 0 and < HeaderSize);
        return children;
    }

    /// <summary>Returns the child of a type, if there is one. A second one would escape its cleaning.</summary>
    public IsoBox? Find(string type, int skipped = 0)
    {
        var found = ListChildren(skipped).FindAll(child => child.Type == type);
        FileEdits.RequireIntact(found.Count <= 1);
        return found.FirstOrDefault();
    }

    /// <summary>Returns the one child of a type.</summary>
    public IsoBox Get(string type, int skipped = 0)
    {
        var found = Find(type, skipped);
        FileEdits.RequireIntact(found is not null);
        return found;
    }

    /// <summary>Erases the children of all other types, and returns those that stay.</summary>
    public List<IsoBox> KeepOnly(string[] types, int skipped = 0)
    {
        var children = ListChildren(skipped);
        foreach (var child in children.Where(child => !types.Contains(child.Type))) child.Erase();
        return children.FindAll(child => types.Contains(child.Type));
    }

    /// <summary>Reads a big-endian number, at an offset within the content.</summary>
    public long ReadNumber(long offset, int size)
    {
        FileEdits.RequireIntact(Body + offset + size <= End);
        return File.ReadNumber(Body + offset, size);
    }

    /// <summary>Overwrites a range of the content with zeros, by default up to its end.</summary>
    public void Clear(long offset, long? size = null)
    {
        var end = Body + offset + size ?? End;
        FileEdits.RequireIntact(end <= End);
        File.Overwrite(Body + offset, end);
    }

    /// <summary>
    /// Makes this a box of zeros that players skip. It keeps its size, since samples are found by their offsets.
    /// </summary>
    public void Erase()
    {
        File.Overwrite(Start + 4, Start + HeaderSize, [.. "free"u8]);
        Clear(0);
    }
}

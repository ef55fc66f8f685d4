namespace Vivim.Protocol.Media;

/// <summary>A file, and the changes that are planned for it. The file itself is only read.</summary>
internal sealed class FileEdits(Stream file)
{
    /// <summary>No real file has so many pieces of metadata.</summary>
    private const int MaxEdits = 100_000;

    private const int WindowBytes = 64 << 10;

    private readonly List<Edit> edits = [];
    private byte[] window = [];
    private long windowStart;

    public long Length { get; } = file.Length;

    public bool IsEmpty => edits.Count == 0;

    /// <summary>Whether metadata may remain after the changes.</summary>
    public bool IsIncomplete { get; set; }

    /// <summary>The file's length after the changes.</summary>
    public long NewLength => Length + edits.Sum(edit => edit.NewLength - edit.Length);

    /// <exception cref="InvalidDataException">The file ends earlier.</exception>
    public ReadOnlySpan<byte> Read(long offset, int count)
    {
        RequireWithin(offset, count);
        return ReadAtMost(offset, count);
    }

    /// <summary>
    /// Returns fewer bytes at the end of the file. Reads ahead, since parsers ask for a few bytes at a time.
    /// </summary>
    public ReadOnlySpan<byte> ReadAtMost(long offset, int count)
    {
        count = (int)Math.Clamp(Length - offset, 0, count);
        if (count == 0) return [];
        if (offset < windowStart || offset + count > windowStart + window.Length)
        {
            window = new byte[Math.Min(Math.Max(count, WindowBytes), Length - offset)];
            windowStart = offset;
            file.Position = offset;
            file.ReadExactly(window);
        }

        return window.AsSpan((int)(offset - windowStart), count);
    }

    public void Delete(long offset, long length) => Replace(offset, length, []);

    /// <summary>Plans nothing if the file already has these bytes, so that cleaning twice changes nothing.</summary>
    public void Replace(long offset, long length, byte[] bytes)
    {
        RequireWithin(offset, length);
        if (length == bytes.Length && Read(offset, bytes.Length).SequenceEqual(bytes)) return;
        Add(new Edit(offset, length, bytes, bytes.Length));
    }

    /// <summary>Replaces a range by some bytes and then zeros, for formats in which no offset may move.</summary>
    public void Overwrite(long offset, long length, byte[] start)
    {
        RequireWithin(offset, length);
        if (start.Length > length) start = [];
        var isDone = length <= WindowBytes
            && Read(offset, (int)length) is var present
            && present.StartsWith(start)
            && !present[start.Length..].ContainsAnyExcept((byte)0);
        if (!isDone) Add(new Edit(offset, length, start, length));
    }

    /// <summary>
    /// Returns a view of the changed file. Where changes overlap, as in a damaged file, the earlier one wins.
    /// </summary>
    public Stream Apply()
    {
        var pieces = new List<SplicedStream.Piece>();
        var copied = 0L;
        foreach (var edit in edits.OrderBy(edit => edit.Offset))
        {
            var end = edit.Offset + edit.Length;
            if (edit.Offset >= copied)
            {
                pieces.Add(new(edit.Offset - copied, SourceOffset: copied));
                pieces.Add(new(edit.NewLength, Bytes: edit.Bytes));
            }
            else if (end > copied)
            {
                pieces.Add(new(end - copied, Bytes: []));
            }

            copied = Math.Max(copied, end);
        }

        pieces.Add(new(Length - copied, SourceOffset: copied));
        return new SplicedStream(file, pieces);
    }

    private void Add(Edit edit)
    {
        if (edits.Count == MaxEdits) throw new InvalidDataException("the file has too many parts");
        edits.Add(edit);
    }

    private void RequireWithin(long offset, long length)
    {
        if (offset < 0 || length < 0 || length > Length - offset) throw new InvalidDataException("the file is cut short");
    }

    private sealed record Edit(long Offset, long Length, byte[] Bytes, long NewLength);
}

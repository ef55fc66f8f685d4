using System.Diagnostics.CodeAnalysis;

namespace Vivim.Protocol.Media;

/// <summary>
/// A file, and the changes that are planned for it. The file itself is only read.
/// A method throws <see cref="UncleanableFileException"/> if its range is not within the file.
/// </summary>
internal sealed class FileEdits(Stream file)
{
    /// <summary>The most changes, and the most parts in one list. A video may need a change in each frame.</summary>
    public const int MaxParts = 1_000_000;

    /// <summary>The most bytes that a parser reads at once.</summary>
    public const int MaxReadBytes = 16 << 20;

    /// <summary>JavaScript counts no further, and both languages must refuse the same files.</summary>
    private const long MaxNumber = (1L << 53) - 1;

    private const int WindowBytes = 8 << 10;

    private readonly List<Edit> edits = [];
    private byte[] window = [];
    private long windowStart;

    public long Length { get; } = file.Length;

    public bool IsEmpty => edits.Count == 0;

    /// <summary>By how many bytes the changes so far shorten the file.</summary>
    public long RemovedBytes { get; private set; }

    /// <summary>Refuses the file unless its structure meets a condition.</summary>
    public static void RequireIntact([DoesNotReturnIf(false)] bool condition)
    {
        if (!condition) throw new UncleanableFileException("it is damaged or incomplete");
    }

    public void RequireWithin(long offset, long length) =>
        RequireIntact(offset >= 0 && length >= 0 && length <= Length - offset);

    public ReadOnlySpan<byte> Read(long offset, long count)
    {
        RequireWithin(offset, count);
        RequireIntact(count <= MaxReadBytes);
        return ReadAtMost(offset, (int)count);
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

    /// <summary>Returns one character for each byte, and fewer at the end of the file.</summary>
    public string ReadText(long offset, int count) => System.Text.Encoding.Latin1.GetString(ReadAtMost(offset, count));

    public byte ReadByte(long offset) => Read(offset, 1)[0];

    /// <summary>Reads an unsigned big-endian number.</summary>
    public long ReadNumber(long offset, long size)
    {
        var value = 0L;
        foreach (var next in Read(offset, size))
        {
            value = (value << 8) | next;
            RequireIntact(value <= MaxNumber);
        }

        return value;
    }

    /// <summary>Reads an unsigned little-endian number of 32 bits.</summary>
    public long ReadLittleEndian(long offset) =>
        System.Buffers.Binary.BinaryPrimitives.ReadUInt32LittleEndian(Read(offset, 4));

    public void Delete(long start, long end) => Replace(start, end, []);

    /// <summary>Plans nothing if the file already has these bytes, so that cleaning twice changes nothing.</summary>
    public void Replace(long start, long end, byte[] bytes)
    {
        RequireWithin(start, end - start);
        if (end - start == bytes.Length && Read(start, bytes.Length).SequenceEqual(bytes)) return;
        Add(new Edit(start, end, bytes, bytes.Length));
    }

    /// <summary>Replaces a range by some bytes and then zeros, for formats in which no offset may move.</summary>
    public void Overwrite(long start, long end, params byte[] bytes)
    {
        RequireWithin(start, end - start);
        RequireIntact(bytes.Length <= end - start);
        if (Read(start, bytes.Length).SequenceEqual(bytes) && IsZero(start + bytes.Length, end)) return;
        Add(new Edit(start, end, bytes, end - start));
    }

    /// <summary>Returns a view of the changed file. Changes overlap only if the file's parts do.</summary>
    public Stream Apply()
    {
        var pieces = new List<SplicedStream.Piece>();
        var copied = 0L;
        foreach (var edit in edits.OrderBy(edit => edit.Start))
        {
            RequireIntact(edit.Start >= copied);
            pieces.Add(new(edit.Start - copied, SourceOffset: copied));
            pieces.Add(new(edit.NewLength, Bytes: edit.Bytes));
            copied = edit.End;
        }

        pieces.Add(new(Length - copied, SourceOffset: copied));
        return new SplicedStream(file, pieces);
    }

    private bool IsZero(long start, long end)
    {
        for (var at = start; at < end; at += WindowBytes)
        {
            if (Read(at, Math.Min(WindowBytes, end - at)).ContainsAnyExcept((byte)0)) return false;
        }

        return true;
    }

    private void Add(Edit edit)
    {
        RequireIntact(edits.Count < MaxParts);
        edits.Add(edit);
        RemovedBytes += edit.End - edit.Start - edit.NewLength;
    }

    private sealed record Edit(long Start, long End, byte[] Bytes, long NewLength);
}

using System.Buffers;

namespace Vivim.Transport.Yamux;

/// <summary>A queue of bytes in pooled chunks. Small writes share a chunk, and an empty queue holds none.</summary>
internal sealed class ByteQueue
{
    private const int ChunkBytes = 16 << 10;

    private readonly Queue<byte[]> chunks = new();
    private byte[] last = [];
    private int readAt;
    private int writtenTo;

    public int Length { get; private set; }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        Length += bytes.Length;
        while (!bytes.IsEmpty)
        {
            if (writtenTo == last.Length)
            {
                chunks.Enqueue(last = ArrayPool<byte>.Shared.Rent(ChunkBytes));
                writtenTo = 0;
            }

            var count = Math.Min(bytes.Length, last.Length - writtenTo);
            bytes[..count].CopyTo(last.AsSpan(writtenTo));
            writtenTo += count;
            bytes = bytes[count..];
        }
    }

    /// <returns>The number of bytes moved: as many as there are, and as fit.</returns>
    public int Read(Span<byte> into)
    {
        var total = Math.Min(into.Length, Length);
        for (into = into[..total]; !into.IsEmpty;)
        {
            var first = chunks.Peek();
            var count = Math.Min(into.Length, first.Length - readAt);
            first.AsSpan(readAt, count).CopyTo(into);
            into = into[count..];
            readAt = (readAt + count) % first.Length;
            if (readAt == 0) ArrayPool<byte>.Shared.Return(chunks.Dequeue());
        }

        Length -= total;
        if (Length == 0) Clear();
        return total;
    }

    public void Clear()
    {
        while (chunks.TryDequeue(out var chunk)) ArrayPool<byte>.Shared.Return(chunk);
        (last, readAt, writtenTo, Length) = ([], 0, 0, 0);
    }
}

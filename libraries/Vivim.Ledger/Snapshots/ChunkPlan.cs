using Vivim.Protocol;

namespace Vivim.Ledger.Snapshots;

/// <summary>
/// Splits a state into chunks. A prefix whose leaves fit in a chunk becomes a chunk, and any other prefix is halved. The split depends only
/// on the state, so all nodes produce the same chunks. It reads the state once, and holds one chunk's leaves at a time.
/// </summary>
public sealed class ChunkPlan
{
    private readonly IEnumerator<KeyValuePair<byte[], byte[]>> rows;
    private readonly int limit;
    private readonly List<(Hash256 KeyHash, KeyValuePair<byte[], byte[]> Row)> ahead = [];

    private ChunkPlan(IEnumerator<KeyValuePair<byte[], byte[]>> rows, int limit)
    {
        this.rows = rows;
        this.limit = limit;
    }

    /// <summary>A chunk to be.</summary>
    public sealed record Piece(int Depth, IReadOnlyList<KeyValuePair<byte[], byte[]>> Leaves);

    /// <summary>The pieces in order.</summary>
    /// <param name="sorted">Keys and values, strictly ascending by key hash.</param>
    /// <param name="limit">Bytes of a chunk, at least those of the largest leaf.</param>
    public static IEnumerable<Piece> Of(IEnumerable<KeyValuePair<byte[], byte[]>> sorted, int limit = ChunkMap.MaxChunkBytes)
    {
        using var enumerator = sorted.GetEnumerator();
        foreach (var piece in new ChunkPlan(enumerator, limit).Cut(Hash256.Zero, depth: 0)) yield return piece;
    }

    private static Hash256 WithBit(in Hash256 prefix, int index)
    {
        var bytes = prefix.ToArray();
        bytes[index >> 3] |= (byte)(0x80 >> (index & 7));
        return new Hash256(bytes);
    }

    private IEnumerable<Piece> Cut(Hash256 prefix, int depth)
    {
        if (TryTake(prefix, depth) is { } piece)
        {
            yield return piece;
            yield break;
        }

        foreach (var left in Cut(prefix, depth + 1)) yield return left;
        foreach (var right in Cut(WithBit(prefix, depth), depth + 1)) yield return right;
    }

    /// <summary>Takes all leaves of a prefix, or none if they do not fit in a chunk.</summary>
    private Piece? TryTake(in Hash256 prefix, int depth)
    {
        var count = 0;
        var bytes = 0L;
        for (; HasRow(count) && ahead[count].KeyHash.CommonPrefixLength(prefix) >= depth; count++)
        {
            bytes += ChunkBody.SizeOf(ahead[count].Row.Key, ahead[count].Row.Value);
            if (bytes <= limit) continue;
            if (count > 0) return null;
            throw new InvalidOperationException($"a leaf of {bytes} bytes is larger than a chunk of {limit}");
        }

        var piece = new Piece(depth, [.. ahead.Take(count).Select(leaf => leaf.Row)]);
        ahead.RemoveRange(0, count);
        return piece;
    }

    private bool HasRow(int index)
    {
        if (index == ahead.Count && rows.MoveNext()) ahead.Add((Hash256.Of(rows.Current.Key), rows.Current));
        return index < ahead.Count;
    }
}

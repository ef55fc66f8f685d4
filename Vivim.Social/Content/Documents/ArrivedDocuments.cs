using Vivim.Protocol.Content;

namespace Vivim.Social.Content.Documents;

/// <summary>
/// Documents that have come ahead of their blocks, so that the feeds need not fetch them. They are only in memory, and
/// nobody can ask for them. The oldest make room. Thread-safe.
/// </summary>
internal sealed class ArrivedDocuments(TimeProvider clock)
{
    internal const int MaxBytes = 16 << 20;

    /// <summary>About what an entry takes beside its document.</summary>
    private const int EntryBytes = 256;

    /// <summary>Longer than a mined block takes to become final.</summary>
    internal static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();
    private readonly Dictionary<Cid, LinkedListNode<Entry>> entries = [];
    private readonly LinkedList<Entry> byAge = new();
    private long heldBytes;

    /// <summary>Keeps verified bytes.</summary>
    /// <returns>False if they are here already.</returns>
    public bool Add(Cid cid, byte[] bytes)
    {
        lock (gate)
        {
            if (entries.ContainsKey(cid)) return false;
            entries[cid] = byAge.AddLast(new Entry(cid, bytes, clock.GetTimestamp()));
            heldBytes += EntryBytes + bytes.Length;
            while (heldBytes > MaxBytes) Remove(byAge.First!.Value.Cid);
            return true;
        }
    }

    /// <summary>Removes a document and returns it, or null.</summary>
    public byte[]? Take(Cid cid)
    {
        lock (gate) return Remove(cid);
    }

    /// <summary>Forgets the documents for which no block has come.</summary>
    public void Sweep()
    {
        lock (gate)
        {
            while (byAge.First?.Value is { } oldest && clock.GetElapsedTime(oldest.ArrivedAt) > Lifetime) Remove(oldest.Cid);
        }
    }

    private byte[]? Remove(Cid cid)
    {
        if (!entries.Remove(cid, out var node)) return null;
        byAge.Remove(node);
        heldBytes -= EntryBytes + node.Value.Bytes.Length;
        return node.Value.Bytes;
    }

    private sealed record Entry(Cid Cid, byte[] Bytes, long ArrivedAt);
}

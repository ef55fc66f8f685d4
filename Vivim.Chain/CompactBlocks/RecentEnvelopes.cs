using Vivim.Protocol;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.CompactBlocks;

/// <summary>
/// The uncommitted envelopes that have passed this node, by their leaf hashes, from which it rebuilds compact blocks.
/// Their signatures may be wrong: a rebuilt block is validated like any other. The oldest give way. Thread-safe.
/// </summary>
internal sealed class RecentEnvelopes(TimeProvider clock, long maxBytes = 10 << 20)
{
    private readonly Lock gate = new();
    private readonly LinkedList<Entry> order = new();
    private readonly Dictionary<Hash256, LinkedListNode<Entry>> byHash = [];
    private readonly Dictionary<Hash256, LinkedListNode<Entry>> byId = [];
    private long bytes;

    /// <summary>Keeps envelopes. Of several with one id, the first stays.</summary>
    public void Add(IEnumerable<Transaction> transactions)
    {
        var now = clock.GetTimestamp();
        var entries = transactions.Select(one => new Entry(one, one.Envelope.GetLeafHash(), now)).ToList();
        lock (gate)
        {
            foreach (var entry in entries.Where(entry => !byId.ContainsKey(entry.Transaction.Id)))
            {
                var node = order.AddLast(entry);
                byId[entry.Transaction.Id] = node;
                byHash[entry.Hash] = node;
                bytes += entry.Transaction.Envelope.Size;
            }

            while (bytes > maxBytes && order.First is { } oldest) Remove(oldest);
        }
    }

    /// <summary>The envelope with a leaf hash, or null.</summary>
    public TransactionEnvelope? Find(in Hash256 leafHash)
    {
        lock (gate) return byHash.GetValueOrDefault(leafHash)?.Value.Transaction.Envelope;
    }

    /// <summary>Whether an envelope has come within the given time.</summary>
    public bool IsNewerThan(in Hash256 leafHash, TimeSpan age)
    {
        lock (gate) return byHash.TryGetValue(leafHash, out var node) && clock.GetElapsedTime(node.Value.Timestamp) < age;
    }

    /// <summary>Forgets committed transactions.</summary>
    public void Remove(IEnumerable<Receipt> receipts)
    {
        lock (gate)
        {
            foreach (var receipt in receipts)
            {
                if (byId.TryGetValue(receipt.TransactionId, out var node)) Remove(node);
            }
        }
    }

    private void Remove(LinkedListNode<Entry> node)
    {
        order.Remove(node);
        byId.Remove(node.Value.Transaction.Id);
        byHash.Remove(node.Value.Hash);
        bytes -= node.Value.Transaction.Envelope.Size;
    }

    private readonly record struct Entry(Transaction Transaction, Hash256 Hash, long Timestamp);
}

using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>
/// Gives the first half of a block to the highest fees. The other half stays with the senders' turns, because otherwise
/// a tiny fee could keep out votes, key operations, and everything that devices send.
/// </summary>
internal static class FeeOrder
{
    /// <summary>Moves the best-paying candidates to the front. All others keep their order.</summary>
    /// <param name="candidates">Each sender's transactions are in the order of their nonces.</param>
    public static IReadOnlyList<Transaction> Sort(
        IReadOnlyList<Transaction> candidates, long maxTransactions, long maxBytes)
    {
        var first = Select(candidates, maxTransactions, maxBytes);
        if (first.Count == 0) return candidates;
        var moved = first.Select(transaction => transaction.Id).ToHashSet();
        return [.. first, .. candidates.Where(candidate => !moved.Contains(candidate.Id))];
    }

    /// <summary>
    /// Returns the candidates that go first, by falling fee. A transaction needs its sender's earlier nonces, so it counts
    /// with the lowest fee among itself and those.
    /// </summary>
    /// <param name="candidates">Each sender's transactions are in the order of their nonces.</param>
    public static IReadOnlyList<Transaction> Select(
        IReadOnlyList<Transaction> candidates, long maxTransactions, long maxBytes)
    {
        if (candidates.All(candidate => candidate.Fee == 0)) return [];

        var lowestFees = new Dictionary<Did, ulong>();
        var paying = new List<(Transaction Transaction, ulong Fee)>();
        foreach (var candidate in candidates)
        {
            var fee = Math.Min(candidate.Fee, lowestFees.GetValueOrDefault(candidate.Sender, ulong.MaxValue));
            lowestFees[candidate.Sender] = fee;
            if (fee > 0) paying.Add((candidate, fee));
        }

        var selected = new List<Transaction>();
        var bytes = 0L;
        foreach (var (transaction, _) in paying.OrderByDescending(one => one.Fee))
        {
            bytes += transaction.Envelope.Size;
            if (selected.Count >= maxTransactions / 2 || bytes > maxBytes / 2) break;
            selected.Add(transaction);
        }

        return selected;
    }
}

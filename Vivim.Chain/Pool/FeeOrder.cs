using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>
/// Orders the candidates of a block by fee. A transaction needs its sender's earlier nonces, so it counts with the
/// lowest fee among itself and those. Equal fees keep their order, in which senders take turns.
/// </summary>
internal static class FeeOrder
{
    /// <param name="candidates">Each sender's transactions are in the order of their nonces.</param>
    public static IReadOnlyList<Transaction> Sort(IReadOnlyList<Transaction> candidates)
    {
        if (candidates.All(candidate => candidate.Fee == 0)) return candidates;

        var lowestFees = new Dictionary<Did, ulong>();
        var ranked = new List<(Transaction Transaction, ulong Fee)>(candidates.Count);
        foreach (var candidate in candidates)
        {
            var fee = Math.Min(candidate.Fee, lowestFees.GetValueOrDefault(candidate.Sender, ulong.MaxValue));
            lowestFees[candidate.Sender] = fee;
            ranked.Add((candidate, fee));
        }

        return [.. ranked.OrderByDescending(one => one.Fee).Select(one => one.Transaction)];
    }
}

using System.Runtime.InteropServices;
using Vivim.Ledger.Graphs;

namespace Vivim.Chain.Trust.Scores;

/// <summary>
/// The reputation of people, in integers, so that every node gets the same scores (docs/spec/trust.md).
/// In each step an account loses a quarter of its score, and those it follows share an eighth.
/// So no group can hold more than eight times what it gains in a step from its bases and from outside.
/// </summary>
internal static class ScoreCore
{
    public const long MaxScore = 1_000_000;

    /// <summary>Scores settle within about 100 steps. The limit keeps a crafted graph from costing more.</summary>
    private const int MaxSteps = 256;

    /// <summary>Computes what an account loses in a step.</summary>
    public static long ComputeDecay(long score) => (score + 3) / 4;

    /// <summary>Computes what an account gives to each account that it follows.</summary>
    public static long ComputeShare(long score, int following) => following == 0 ? 0 : score / 8 / following;

    /// <summary>
    /// Takes steps from zero until no score changes. The result depends on no earlier state, and not on the order of the
    /// accounts.
    /// </summary>
    /// <param name="bases">What each account gains in a step without any follower.</param>
    public static long[] Converge(FollowGraph graph, ReadOnlySpan<long> bases)
    {
        var following = Enumerable.Range(0, graph.Count).Select(one => graph.GetFollowees(one)?.Count ?? 0).ToArray();
        var scores = new long[graph.Count];
        var shares = new long[graph.Count];
        var gains = bases.ToArray();
        var changed = new List<int>();
        for (var step = 0; step < MaxSteps; step++)
        {
            Advance(scores, gains, changed);
            if (changed.Count == 0) break;

            // Shares settle long before scores do, so passing on only their changes spares most visits of the follows.
            foreach (var follower in changed)
            {
                var growth = ComputeShare(scores[follower], following[follower]) - shares[follower];
                if (growth == 0) continue;
                shares[follower] += growth;
                foreach (var followee in CollectionsMarshal.AsSpan(graph.GetFollowees(follower))) gains[followee] += growth;
            }
        }

        return scores;
    }

    /// <summary>Takes one step, and lists the accounts whose scores it has changed.</summary>
    private static void Advance(long[] scores, long[] gains, List<int> changed)
    {
        changed.Clear();
        for (var account = 0; account < scores.Length; account++)
        {
            var next = Math.Min(MaxScore, scores[account] - ComputeDecay(scores[account]) + gains[account]);
            if (next == scores[account]) continue;
            scores[account] = next;
            changed.Add(account);
        }
    }
}

using System.Runtime.InteropServices;

namespace Vivim.Trust.Scores;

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

    /// <summary>Computes the scores after one more step. The order of the accounts does not affect them.</summary>
    /// <param name="bases">What each account gains in a step without any follower.</param>
    public static void Advance(FollowGraph graph, ReadOnlySpan<long> bases, ReadOnlySpan<long> scores, Span<long> next)
    {
        for (var i = 0; i < next.Length; i++) next[i] = scores[i] - ComputeDecay(scores[i]) + bases[i];
        for (var follower = 0; follower < next.Length; follower++)
        {
            if (scores[follower] == 0) continue;
            var followees = CollectionsMarshal.AsSpan(graph.GetFollowees(follower));
            var share = ComputeShare(scores[follower], followees.Length);
            if (share == 0) continue;
            foreach (var followee in followees) next[followee] += share;
        }

        foreach (ref var score in next) score = Math.Min(score, MaxScore);
    }

    /// <summary>Takes steps from zero until no score changes. The result depends on no earlier state.</summary>
    public static long[] Converge(FollowGraph graph, ReadOnlySpan<long> bases)
    {
        var scores = new long[graph.Count];
        var next = new long[graph.Count];
        for (var step = 0; step < MaxSteps; step++)
        {
            Advance(graph, bases, scores, next);
            if (next.AsSpan().SequenceEqual(scores)) break;
            (scores, next) = (next, scores);
        }

        return scores;
    }
}

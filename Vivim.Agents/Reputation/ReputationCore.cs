namespace Vivim.Agents.Reputation;

/// <summary>
/// The reputation of people, in integers, so that every node gets the same scores (docs/guides/reputation.md).
/// In each round an account loses a quarter of its score, and those it follows share an eighth.
/// So no group can hold more than eight times what it gains in a round from its bases and from outside.
/// </summary>
internal static class ReputationCore
{
    public const long MaxScore = 1_000_000;

    /// <summary>What a seed account gains in each round.</summary>
    public const long SeedBase = 20_000;

    /// <summary>Computes what an account loses in a round.</summary>
    public static long ComputeDecay(long score) => (score + 3) / 4;

    /// <summary>Computes what an account gives to each account that it follows.</summary>
    public static long ComputeShare(long score, int following) => following == 0 ? 0 : score / 8 / following;

    /// <summary>Computes the scores after one more round.</summary>
    /// <param name="bases">What each account gains in a round without any follower.</param>
    public static long[] Advance(FollowerGraph graph, IReadOnlyList<long> bases, IReadOnlyList<long> scores)
    {
        var next = scores.Select((score, account) => score - ComputeDecay(score) + bases[account]).ToArray();
        foreach (var (follower, followees) in graph.Followees.Index())
        {
            var share = ComputeShare(scores[follower], followees.Length);
            if (share == 0) continue;
            foreach (var followee in followees) next[followee] += share;
        }

        return Array.ConvertAll(next, score => Math.Min(score, MaxScore));
    }

    /// <summary>
    /// Runs rounds from zero until no score changes. That ends, because a round is monotone and the scores are capped.
    /// </summary>
    public static long[] Converge(FollowerGraph graph, IReadOnlyList<long> bases)
    {
        var scores = new long[graph.Count];
        while (true)
        {
            var next = Advance(graph, bases, scores);
            if (next.AsSpan().SequenceEqual(scores)) return scores;
            scores = next;
        }
    }
}

using Vivim.Ledger.Graphs;
using Vivim.Protocol;
using Vivim.Protocol.Merkle;

namespace Vivim.Chain.Trust.Scores;

/// <summary>A follower that gives something.</summary>
/// <param name="Following">How many accounts it follows.</param>
internal sealed record ScoreSource(Hash256 Follower, long Score, int Following)
{
    public long Share => ScoreCore.ComputeShare(Score, Following);
}

/// <summary>The scores that are not zero, and what explains them. Immutable.</summary>
internal sealed class ScoreTable
{
    /// <summary>Ascending. The other arrays have the same order.</summary>
    private readonly Hash256[] accounts;
    private readonly long[] scores;
    private readonly int[] following;

    /// <summary>For each account, the positions of the followers whose share is not zero.</summary>
    private readonly int[][] sources;

    /// <summary>Runs one round. It adds the accounts that have only a base to the graph.</summary>
    public ScoreTable(FollowGraph graph, IReadOnlyDictionary<Hash256, ScoreBase> bases)
    {
        Bases = bases;
        var all = Converge(graph, bases);
        var numbers = Enumerable.Range(0, graph.Count).Where(number => all[number] > 0).ToArray();
        accounts = Array.ConvertAll(numbers, graph.GetAccount);
        Array.Sort(accounts, numbers);
        scores = Array.ConvertAll(numbers, number => all[number]);
        following = Array.ConvertAll(numbers, number => graph.GetFollowees(number)?.Count ?? 0);
        sources = IndexSources(graph, numbers);
        Root = MerkleTree.Root(MerkleTree.LeafHashes<int>(
            [.. Enumerable.Range(0, accounts.Length)], Hash256.Size + 8, (i, writer) =>
                writer.Hash(accounts[i]).I64(scores[i])));
    }

    public IReadOnlyDictionary<Hash256, ScoreBase> Bases { get; }

    /// <summary>The RFC 6962 root over each account's identifier and score.</summary>
    public Hash256 Root { get; }

    /// <summary>How many accounts have a score.</summary>
    public int Count => accounts.Length;

    public long GetScore(Hash256 account) => Array.BinarySearch(accounts, account) is >= 0 and var at ? scores[at] : 0;

    /// <summary>Lists the followers that give something to an account, in the order of their identifiers.</summary>
    public IEnumerable<ScoreSource> ListSources(Hash256 account) =>
        Array.BinarySearch(accounts, account) is >= 0 and var at
            ? sources[at].Select(source => new ScoreSource(accounts[source], scores[source], following[source]))
            : [];

    private static long[] Converge(FollowGraph graph, IReadOnlyDictionary<Hash256, ScoreBase> bases)
    {
        foreach (var account in bases.Keys) graph.Number(account);
        var totals = new long[graph.Count];
        foreach (var (account, parts) in bases) totals[graph.Number(account)] = parts.Total;
        return ScoreCore.Converge(graph, totals);
    }

    /// <summary>Counts first, so that the index takes no more memory than it keeps.</summary>
    private int[][] IndexSources(FollowGraph graph, int[] numbers)
    {
        var givers = Enumerable.Range(0, numbers.Length)
            .Where(at => ScoreCore.ComputeShare(scores[at], following[at]) > 0)
            .ToArray();
        var counts = new int[graph.Count];
        foreach (var giver in givers)
        {
            foreach (var followee in graph.GetFollowees(numbers[giver]) ?? []) counts[followee]++;
        }

        // Each count runs down to 0 while its list fills from the front.
        var byNumber = Array.ConvertAll(counts, count => count == 0 ? [] : new int[count]);
        foreach (var giver in givers)
        {
            foreach (var followee in graph.GetFollowees(numbers[giver]) ?? [])
            {
                byNumber[followee][^counts[followee]--] = giver;
            }
        }

        return Array.ConvertAll(numbers, number => byNumber[number]);
    }
}

using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>The scores and rings of one snapshot. Immutable, and costly to construct.</summary>
internal sealed class ReputationAnalysis
{
    private readonly IReadOnlySet<Did> seeds;
    private readonly Did[] accounts;
    private readonly Dictionary<Did, int> numbers;
    private readonly FollowerGraph graph;
    private readonly long[] scores;
    private readonly List<Ring> rings;

    public ReputationAnalysis(FollowSnapshot snapshot, IReadOnlySet<Did> seeds)
    {
        Snapshot = snapshot;
        this.seeds = seeds;

        // Communities depend on the order of the accounts, and every node should find the same.
        accounts = [.. snapshot.Accounts.Union(seeds).OrderBy(did => did.Identifier)];
        numbers = accounts.Index().ToDictionary(account => account.Item, account => account.Index);
        graph = snapshot.ToGraph(numbers);
        scores = ReputationCore.Converge(graph, Array.ConvertAll(accounts, GetBase));
        rings = RingFinderCore.Find(graph, seeds.Select(seed => numbers[seed]).ToHashSet());
    }

    public FollowSnapshot Snapshot { get; }

    public bool IsInRing(Did person) =>
        numbers.TryGetValue(person, out var account) && rings.Exists(ring => ring.Members.Contains(account));

    /// <summary>Explains a score. The followers that give most are cited, and the others summed.</summary>
    public V1.ReputationScore Explain(Did person, int maxSources)
    {
        var explained = new V1.ReputationScore { Did = $"{person}", Height = Snapshot.Height, Seeds = (uint)seeds.Count };
        if (!numbers.TryGetValue(person, out var account)) return explained;
        var followers = graph.Followers[account].OrderByDescending(ComputeShare).ToList();
        explained.Score = scores[account];
        explained.Base = GetBase(person);
        explained.Decay = ReputationCore.ComputeDecay(scores[account]);
        explained.Followers = (uint)followers.Count;
        explained.OtherShares = followers.Skip(maxSources).Sum(ComputeShare);
        explained.InRing = IsInRing(person);
        explained.Sources.AddRange(followers.Take(maxSources).Select(follower => new V1.ReputationSource
        {
            Follower = $"{accounts[follower]}",
            Cursor = $"{Snapshot.GetEvent(accounts[follower], person)}",
            Score = scores[follower],
            Following = (uint)graph.Followees[follower].Length,
            Share = ComputeShare(follower),
        }));
        return explained;
    }

    /// <summary>Lists the largest rings, and names the first members of each.</summary>
    public V1.ListRingsResponse ListRings(int maxRings, int maxMembers)
    {
        var listed = rings.Take(maxRings).Select(ring => new V1.AccountRing
        {
            Size = (uint)ring.Members.Count,
            Members = { ring.Members.Take(maxMembers).Select(member => $"{accounts[member]}") },
            InsideFollows = (uint)ring.InsideFollows,
            OutsideFollows = (uint)ring.OutsideFollows,
            Score = ring.Members.Sum(member => scores[member]),
        });
        return new() { Rings = { listed }, Total = (uint)rings.Count, Height = Snapshot.Height, Seeds = (uint)seeds.Count };
    }

    private long GetBase(Did person) => seeds.Contains(person) ? ReputationCore.SeedBase : 0;

    private long ComputeShare(int follower) =>
        ReputationCore.ComputeShare(scores[follower], graph.Followees[follower].Length);
}

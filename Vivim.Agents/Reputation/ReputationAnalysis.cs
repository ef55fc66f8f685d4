using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>The rings of one snapshot. Immutable, and costly to construct.</summary>
internal sealed class ReputationAnalysis
{
    private readonly Did[] accounts;
    private readonly Dictionary<Did, int> numbers;
    private readonly List<Ring> rings;

    public ReputationAnalysis(FollowSnapshot snapshot, IReadOnlySet<Did> seeds)
    {
        Snapshot = snapshot;
        Seeds = seeds;

        // Communities depend on the order of the accounts, and every node should find the same.
        accounts = [.. snapshot.Accounts.Union(seeds).OrderBy(did => did.Identifier)];
        numbers = accounts.Index().ToDictionary(account => account.Item, account => account.Index);
        rings = RingFinderCore.Find(snapshot.ToGraph(numbers), seeds.Select(seed => numbers[seed]).ToHashSet());
    }

    public FollowSnapshot Snapshot { get; }

    public IReadOnlySet<Did> Seeds { get; }

    public bool IsInRing(Did person) =>
        numbers.TryGetValue(person, out var account) && rings.Exists(ring => ring.Members.Contains(account));

    /// <summary>Lists the largest rings, and names the first members of each.</summary>
    public V1.ListRingsResponse ListRings(int maxRings, int maxMembers, Func<Did, long> getScore)
    {
        var listed = rings.Take(maxRings).Select(ring => new V1.AccountRing
        {
            Size = (uint)ring.Members.Count,
            Members = { ring.Members.Take(maxMembers).Select(member => $"{accounts[member]}") },
            InsideFollows = (uint)ring.InsideFollows,
            OutsideFollows = (uint)ring.OutsideFollows,
            Score = ring.Members.Sum(member => getScore(accounts[member])),
        });
        return new() { Rings = { listed }, Total = (uint)rings.Count, Height = Snapshot.Height, Seeds = (uint)Seeds.Count };
    }
}

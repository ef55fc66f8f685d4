using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>The rings of one snapshot. Immutable, and costly to construct.</summary>
internal sealed class ReputationAnalysis
{
    private readonly Did[] accounts;
    private readonly Dictionary<Did, int> numbers;
    private readonly List<Ring> rings;
    private readonly IReadOnlyDictionary<Did, V1.TrustBasis> seeds;

    /// <param name="snapshot">It is empty afterwards.</param>
    public ReputationAnalysis(FollowSnapshot snapshot, IReadOnlyDictionary<Did, V1.TrustBasis> seeds)
    {
        Height = snapshot.Height;
        this.seeds = seeds;

        // Communities depend on the order of the accounts, and every node should find the same.
        accounts = [.. snapshot.Accounts.Union(seeds.Keys).OrderBy(did => did.Identifier)];
        numbers = accounts.Index().ToDictionary(account => account.Item, account => account.Index);
        var byIsRoot = seeds.ToLookup(seed => StandingCore.IsRoot(seed.Value), seed => numbers[seed.Key]);
        rings = RingFinderCore.Find(snapshot.TakeGraph(numbers), byIsRoot[true].ToHashSet(), byIsRoot[false].ToHashSet());
    }

    public ulong Height { get; }

    public bool HasSeeds(IReadOnlyDictionary<Did, V1.TrustBasis> others) =>
        others.Count == seeds.Count && others.All(seed => seeds.GetValueOrDefault(seed.Key) == seed.Value);

    public bool IsInRing(Did person) =>
        numbers.TryGetValue(person, out var account) && rings.Exists(ring => ring.Members.Contains(account));

    /// <summary>Lists the largest rings, and names the first members of each, and the strongest seeds.</summary>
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
        var named = seeds.OrderBy(seed => seed.Value).ThenBy(seed => seed.Key.Identifier).Take(maxMembers);
        return new V1.ListRingsResponse
        {
            Rings = { listed },
            Total = (uint)rings.Count,
            Height = Height,
            Seeds = (uint)seeds.Count,
            SeedAccounts = { named.Select(seed => new V1.RingSeed { Did = $"{seed.Key}", Basis = seed.Value }) },
        };
    }
}

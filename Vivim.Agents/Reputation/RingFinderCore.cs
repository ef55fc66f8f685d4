namespace Vivim.Agents.Reputation;

/// <summary>A group of accounts that get nearly all their followers from each other.</summary>
/// <param name="InsideFollows">The follows between members.</param>
/// <param name="OutsideFollows">The follows of members by other accounts, if follows lead from a seed to those.</param>
internal sealed record Ring(IReadOnlyList<int> Members, int InsideFollows, int OutsideFollows)
{
    public double OutsidePerMember => (double)OutsideFollows / Members.Count;
}

/// <summary>
/// Finds rings of fake accounts. Fakes and their follows are cheap, but real followers are not.
/// So a ring is a community that has clearly fewer follows from outside than members, and hardly any seeds.
/// A real community that is as secluded looks the same.
/// </summary>
internal static class RingFinderCore
{
    private const int MinMembers = 8;
    private const double MaxOutsidePerMember = 0.75;

    /// <summary>
    /// The share of trusted members that clears a group. One fake that has won trust must not hide its farm.
    /// </summary>
    private const double MinTrustedShare = 0.25;

    /// <summary>
    /// Finds disjoint rings, the largest first. Without seeds it finds none, since everybody would be in one.
    /// </summary>
    /// <param name="roots">The seeds of which one clears its group.</param>
    /// <param name="trusted">The other seeds.</param>
    public static List<Ring> Find(FollowerGraph graph, IReadOnlySet<int> roots, IReadOnlySet<int>? trusted = null)
    {
        var seeds = roots.Union(trusted ?? roots).ToHashSet();
        if (seeds.Count == 0) return [];

        // Otherwise one more fake could clear a ring by following all its members.
        var credible = graph.FindReachable(seeds);

        // Fakes that follow many real people blur the communities, but not those of the mutual follows.
        var mutual = graph.KeepMutual();
        var candidates =
            from members in FindGroups(mutual).Concat(FindGroups(graph))
            where members.Count >= MinMembers && !roots.Overlaps(members)
            where members.Count(seeds.Contains) < MinTrustedShare * members.Count
            select Measure(graph, members, credible) into ring
            where ring.OutsidePerMember <= MaxOutsidePerMember
            orderby ring.OutsidePerMember
            select ring;

        var rings = new List<Ring>();
        var taken = new HashSet<int>();
        foreach (var ring in candidates)
        {
            if (taken.Overlaps(ring.Members)) continue;
            taken.UnionWith(ring.Members);
            rings.Add(ring);
        }

        return [.. rings.OrderByDescending(ring => ring.Members.Count)];
    }

    /// <summary>
    /// A member must both reach the others and be reached, so fakes cannot frame people by following them.
    /// </summary>
    private static IEnumerable<List<int>> FindGroups(FollowerGraph graph) =>
        Communities.Detect(graph).SelectMany(graph.FindStrongComponents);

    private static Ring Measure(FollowerGraph graph, List<int> members, HashSet<int> credible)
    {
        var group = members.ToHashSet();
        var inside = 0;
        var outside = 0;
        foreach (var member in members)
        {
            foreach (var follower in graph.GetFollowers(member))
            {
                if (group.Contains(follower)) inside++;
                else if (credible.Contains(follower)) outside++;
            }
        }

        return new Ring([.. members.Order()], inside, outside);
    }
}

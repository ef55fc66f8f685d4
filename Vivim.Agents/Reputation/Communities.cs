namespace Vivim.Agents.Reputation;

/// <summary>
/// Detects communities by the Louvain method, with one change: only an account's followers decide where it belongs.
/// </summary>
internal static class Communities
{
    /// <summary>With that change, moves need not converge, so passes and levels are bounded.</summary>
    private const int MaxPasses = 10;

    private const int MaxLevels = 10;

    /// <summary>Yields ever coarser partitions. Each maps an account to the number of its community.</summary>
    public static IEnumerable<int[]> Detect(FollowerGraph graph)
    {
        var partition = Enumerable.Range(0, graph.Count).ToArray();
        for (var level = 0; level < MaxLevels; level++)
        {
            var groups = partition.Index().ToLookup(account => account.Item, account => account.Index);
            MoveGroups(graph, groups, partition);
            if (partition.Distinct().Count() == groups.Count) yield break;
            yield return [.. partition];
        }
    }

    /// <summary>Moves each group as a whole to the community that follows it most, compared with chance.</summary>
    private static void MoveGroups(FollowerGraph graph, ILookup<int, int> groups, int[] partition)
    {
        var groupOf = partition.ToArray();
        var volumes = new long[graph.Count];
        foreach (var (account, community) in partition.Index()) volumes[community] += graph.GetFollowers(account).Length;
        var groupVolumes = volumes.ToArray();

        // The follows that one group gets from each community, and those communities in the order of their first.
        var follows = new int[graph.Count];
        var neighbors = new List<int>();
        var hasMoved = true;
        for (var pass = 0; hasMoved && pass < MaxPasses; pass++)
        {
            hasMoved = false;
            foreach (var group in groups)
            {
                var present = partition[group.First()];
                var volume = groupVolumes[group.Key];
                volumes[present] -= volume;
                CountFollows(group);

                // The gain in modularity, scaled to an integer. The present community wins a tie.
                var best = neighbors.Prepend(present).MaxBy(community =>
                    ((long)follows[community] * graph.FollowCount) - (volume * volumes[community]));
                volumes[best] += volume;
                foreach (var member in group) partition[member] = best;
                hasMoved |= best != present;
            }
        }

        void CountFollows(IGrouping<int, int> group)
        {
            foreach (var community in neighbors) follows[community] = 0;
            neighbors.Clear();
            var own = group.Key;
            foreach (var member in group)
            {
                foreach (var follower in graph.GetFollowers(member))
                {
                    if (groupOf[follower] != own && follows[partition[follower]]++ == 0) neighbors.Add(partition[follower]);
                }
            }
        }
    }
}

namespace Vivim.Agents.Reputation;

/// <summary>An immutable graph of follows between accounts that are numbered from 0.</summary>
internal sealed class FollowerGraph
{
    /// <param name="follows">Without duplicates.</param>
    public FollowerGraph(int count, IReadOnlyCollection<(int Follower, int Followee)> follows)
    {
        Followers = ToLists(follows.ToLookup(follow => follow.Followee, follow => follow.Follower));
        Followees = ToLists(follows.ToLookup(follow => follow.Follower, follow => follow.Followee));
        FollowCount = follows.Count;

        int[][] ToLists(ILookup<int, int> neighbors) =>
            [.. Enumerable.Range(0, count).Select(account => neighbors[account].Order().ToArray())];
    }

    /// <summary>The number of accounts.</summary>
    public int Count => Followers.Count;

    public int FollowCount { get; }

    /// <summary>For each account, those that follow it, ascending.</summary>
    public IReadOnlyList<int[]> Followers { get; }

    /// <summary>For each account, those that it follows, ascending.</summary>
    public IReadOnlyList<int[]> Followees { get; }

    public bool Follows(int follower, int followee) => Array.BinarySearch(Followees[follower], followee) >= 0;

    /// <summary>Copies the graph with only some follows. The filter takes the follower, then the followee.</summary>
    public FollowerGraph Filter(Func<int, int, bool> isKept)
    {
        var kept =
            from follower in Enumerable.Range(0, Count)
            from followee in Followees[follower]
            where isKept(follower, followee)
            select (follower, followee);
        return new FollowerGraph(Count, [.. kept]);
    }

    /// <summary>Finds some accounts, and all to which follows lead from them.</summary>
    public HashSet<int> FindReachable(IEnumerable<int> roots)
    {
        var isUnvisited = Enumerable.Repeat(true, Count).ToArray();
        return [.. roots.SelectMany(root => VisitPostorder(root, Followees, isUnvisited))];
    }

    /// <summary>Finds the strongly connected components, by Kosaraju's algorithm.</summary>
    public IEnumerable<List<int>> FindStrongComponents()
    {
        var accounts = Enumerable.Range(0, Count);
        var isUnvisited = Enumerable.Repeat(true, Count).ToArray();
        var isUnassigned = isUnvisited.ToArray();
        var finished = new Stack<int>(accounts.SelectMany(root => VisitPostorder(root, Followees, isUnvisited)));
        foreach (var root in finished.Where(root => isUnassigned[root]))
            yield return [.. VisitPostorder(root, Followers, isUnassigned)];
    }

    /// <summary>Searches depth first without recursion, because anybody can build a long chain of follows.</summary>
    private static IEnumerable<int> VisitPostorder(int root, IReadOnlyList<int[]> neighbors, bool[] isUnvisited)
    {
        if (!isUnvisited[root]) yield break;
        isUnvisited[root] = false;
        var path = new Stack<(int Account, int NextNeighbor)>([(root, 0)]);
        while (path.TryPop(out var step))
        {
            if (step.NextNeighbor == neighbors[step.Account].Length)
            {
                yield return step.Account;
                continue;
            }

            path.Push((step.Account, step.NextNeighbor + 1));
            var neighbor = neighbors[step.Account][step.NextNeighbor];
            if (!isUnvisited[neighbor]) continue;
            isUnvisited[neighbor] = false;
            path.Push((neighbor, 0));
        }
    }
}

namespace Vivim.Agents.Reputation;

/// <summary>An immutable graph of follows between accounts that are numbered from 0. A follow takes 8 bytes.</summary>
internal sealed class FollowerGraph
{
    private readonly int[][] followers;
    private readonly int[][] followees;

    /// <param name="followees">For each account, those that it follows, ascending. The graph keeps the arrays.</param>
    public FollowerGraph(int[][] followees)
        : this(followees, Transpose(followees))
    {
    }

    /// <param name="follows">Without duplicates.</param>
    public FollowerGraph(int count, IReadOnlyCollection<(int Follower, int Followee)> follows)
        : this(ListFollowees(count, follows))
    {
    }

    private FollowerGraph(int[][] followees, int[][] followers)
    {
        this.followees = followees;
        this.followers = followers;
        FollowCount = followees.Sum(list => list.Length);
    }

    /// <summary>The number of accounts.</summary>
    public int Count => followers.Length;

    public int FollowCount { get; }

    /// <summary>Returns those that follow an account, ascending.</summary>
    public ReadOnlySpan<int> GetFollowers(int account) => followers[account];

    /// <summary>Copies the graph with only the mutual follows.</summary>
    public FollowerGraph KeepMutual()
    {
        var mutual = new int[Count][];
        for (var account = 0; account < Count; account++)
        {
            var own = followers[account];
            mutual[account] = Array.FindAll(followees[account], followee => Array.BinarySearch(own, followee) >= 0);
        }

        return new FollowerGraph(mutual, mutual);
    }

    /// <summary>Finds some accounts, and all to which follows lead from them.</summary>
    public HashSet<int> FindReachable(IEnumerable<int> roots)
    {
        var search = new Search(followees, partition: new int[Count]);
        return [.. roots.SelectMany(search.VisitPostorder)];
    }

    /// <summary>Finds the strongly connected components within each community, by Kosaraju's algorithm.</summary>
    /// <param name="partition">Maps an account to the number of its community.</param>
    public IEnumerable<List<int>> FindStrongComponents(int[] partition)
    {
        var finished = new Stack<int>(Enumerable.Range(0, Count).SelectMany(new Search(followees, partition).VisitPostorder));
        return finished.Select(new Search(followers, partition).VisitPostorder).Where(component => component.Count > 0);
    }

    private static int[][] ListFollowees(int count, IEnumerable<(int Follower, int Followee)> follows)
    {
        var byFollower = follows.ToLookup(follow => follow.Follower, follow => follow.Followee);
        return [.. Enumerable.Range(0, count).Select(account => byFollower[account].Order().ToArray())];
    }

    /// <summary>Counts first, so that it allocates no more than it keeps.</summary>
    private static int[][] Transpose(int[][] followees)
    {
        var missing = new int[followees.Length];
        foreach (var list in followees)
        {
            foreach (var followee in list) missing[followee]++;
        }

        var transposed = Array.ConvertAll(missing, count => count == 0 ? [] : new int[count]);
        for (var follower = 0; follower < followees.Length; follower++)
        {
            foreach (var followee in followees[follower]) transposed[followee][^missing[followee]--] = follower;
        }

        return transposed;
    }

    /// <summary>
    /// A depth-first search that stays within a community, and visits each account once.
    /// It does not recurse, because anybody can build a long chain of follows.
    /// </summary>
    private sealed class Search(int[][] neighbors, int[] partition)
    {
        private readonly bool[] isVisited = new bool[neighbors.Length];
        private readonly Stack<(int Account, int NextNeighbor)> path = new();

        public List<int> VisitPostorder(int root)
        {
            var finished = new List<int>();
            Enter(root);
            while (path.TryPop(out var step))
            {
                if (step.NextNeighbor == neighbors[step.Account].Length)
                {
                    finished.Add(step.Account);
                    continue;
                }

                path.Push((step.Account, step.NextNeighbor + 1));
                var neighbor = neighbors[step.Account][step.NextNeighbor];
                if (partition[neighbor] == partition[root]) Enter(neighbor);
            }

            return finished;
        }

        private void Enter(int account)
        {
            if (isVisited[account]) return;
            isVisited[account] = true;
            path.Push((account, 0));
        }
    }
}

using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Social.Projections;
using Vivim.Sync.Ranges;

namespace Vivim.Replicas.Graph;

/// <summary>A projection's follows at one height, in 49 bytes each. Immutable.</summary>
internal sealed class FollowSet
{
    private readonly List<Did> persons;
    private readonly Pair[] pairs;

    private FollowSet(ulong height, List<Did> persons, Pair[] pairs)
    {
        Height = height;
        this.persons = persons;
        this.pairs = pairs;
        var items = Array.ConvertAll(pairs, pair => new RangeItem(0, IdOf(Expand(pair))));
        Array.Sort(items, pairs, RangeItem.Order);
        Items = new RangeSet(items);
    }

    public ulong Height { get; }

    public RangeSet Items { get; }

    public static byte[] KeyOf(FollowEdge follow) => StateKey.Edge(follow.Follower, follow.Followee);

    public static Hash256 IdOf(FollowEdge follow) => Hash256.Of(KeyOf(follow));

    public FollowEdge? Find(Hash256 id) =>
        Items.IndexOf(new RangeItem(0, id)) is var index and >= 0 ? Expand(pairs[index]) : null;

    private FollowEdge Expand(Pair pair) => new(persons[pair.Follower], persons[pair.Followee]);

    /// <summary>Two positions in the list of persons.</summary>
    private readonly record struct Pair(int Follower, int Followee);

    /// <summary>Collects follows, and then takes them back to an earlier height.</summary>
    internal sealed class Builder
    {
        private readonly Dictionary<Did, int> positions = [];
        private readonly List<Did> persons = [];
        private readonly List<Pair> pairs = [];
        private readonly Dictionary<Pair, bool> earlier = [];

        public void Add(FollowEdge follow) => pairs.Add(Compress(follow));

        /// <summary>
        /// Notes an event after the height. They must come in order, since a follow's first one tells what it was.
        /// </summary>
        public void Undo(FollowEdge follow, bool isFollowed) => earlier.TryAdd(Compress(follow), !isFollowed);

        public FollowSet Build(ulong height)
        {
            pairs.RemoveAll(earlier.ContainsKey);
            pairs.AddRange(earlier.Where(follow => follow.Value).Select(follow => follow.Key));
            return new FollowSet(height, persons, [.. pairs]);
        }

        private Pair Compress(FollowEdge follow) => new(PositionOf(follow.Follower), PositionOf(follow.Followee));

        private int PositionOf(Did person)
        {
            if (positions.TryAdd(person, persons.Count)) persons.Add(person);
            return positions[person];
        }
    }
}

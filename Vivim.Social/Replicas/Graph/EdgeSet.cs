using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Sync.Ranges;
using FriendState = Vivim.Protocol.V1.FriendState;

namespace Vivim.Social.Replicas.Graph;

/// <summary>A relation's rows at one height, in 53 bytes each. Immutable.</summary>
internal sealed class EdgeSet
{
    private readonly List<Did> persons;
    private readonly Pair[] pairs;

    private EdgeSet(ulong height, List<Did> persons, Pair[] pairs)
    {
        Height = height;
        this.persons = persons;
        this.pairs = pairs;
        var items = Array.ConvertAll(pairs, pair => new RangeItem(0, Expand(pair).Id));
        Array.Sort(items, pairs, RangeItem.Order);
        Items = new RangeSet(items);
    }

    public ulong Height { get; }

    public RangeSet Items { get; }

    public GraphEdge? Find(Hash256 id) =>
        Items.IndexOf(new RangeItem(0, id)) is var index and >= 0 ? Expand(pairs[index]) : null;

    private GraphEdge Expand(Pair pair) => new(persons[pair.From], persons[pair.To], pair.State);

    /// <summary>Two positions in the list of persons, and the edge's state.</summary>
    private readonly record struct Pair(int From, int To, FriendState State);

    /// <summary>Collects edges, and then takes them back to an earlier height.</summary>
    internal sealed class Builder
    {
        private readonly Dictionary<Did, int> positions = [];
        private readonly List<Did> persons = [];
        private readonly List<Pair> pairs = [];
        private readonly Dictionary<(int From, int To), Pair?> earlier = [];

        /// <summary>The edges that it holds, with those that are to be undone.</summary>
        public int Count => pairs.Count + earlier.Count;

        public void Add(GraphEdge edge) => pairs.Add(Compress(edge));

        /// <summary>
        /// Notes an edge as it was before a later event. Events must come in order, since an edge's first one counts.
        /// </summary>
        public void Undo(GraphEdge edge, bool existed)
        {
            var pair = Compress(edge);
            earlier.TryAdd((pair.From, pair.To), existed ? pair : null);
        }

        public EdgeSet Build(ulong height)
        {
            pairs.RemoveAll(pair => earlier.ContainsKey((pair.From, pair.To)));
            pairs.AddRange(earlier.Values.OfType<Pair>());
            return new EdgeSet(height, persons, [.. pairs]);
        }

        private Pair Compress(GraphEdge edge) => new(PositionOf(edge.From), PositionOf(edge.To), edge.State);

        private int PositionOf(Did person)
        {
            if (positions.TryAdd(person, persons.Count)) persons.Add(person);
            return positions[person];
        }
    }
}

using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Actors.Sharding;

namespace Vivim.Tests.Actors.Sharding;

/// <summary>Shards are where a node is able to do their work.</summary>
public sealed class AbleAllocationTests
{
    private static readonly IImmutableSet<string> Nothing = ImmutableHashSet<string>.Empty;

    private readonly HashSet<Address> laggards = [];
    private readonly IActorRef[] regions = [.. Enumerable.Range(1, 3).Select(i => new Region(i))];
    private readonly AbleAllocation allocation;

    public AbleAllocationTests() => allocation = new AbleAllocation(new Fewest(), address => !laggards.Contains(address));

    [Fact]
    public async Task Nothing_is_placed_on_a_node_that_lags()
    {
        var shards = Shards([], ["a"], ["b", "c"]);
        Assert.Equal(regions[0], await allocation.AllocateShard(regions[0], "d", shards));
        laggards.Add(regions[0].Path.Address);
        Assert.Equal(regions[1], await allocation.AllocateShard(regions[0], "d", shards));
    }

    [Fact]
    public async Task A_node_that_falls_behind_gives_its_shards_up_two_at_a_time()
    {
        var shards = Shards(["a", "b", "c"], ["d"], ["e"]);
        Assert.Empty(await allocation.Rebalance(shards, Nothing));
        laggards.Add(regions[0].Path.Address);
        Assert.Equal(["a", "b"], (await allocation.Rebalance(shards, Nothing)).Order(StringComparer.Ordinal));
        Assert.Equal(["b"], await allocation.Rebalance(shards, Nothing.Add("a")));
        Assert.Empty(await allocation.Rebalance(shards, Nothing.Add("a").Add("b")));
    }

    [Fact]
    public async Task Where_all_lag_all_count()
    {
        laggards.UnionWith(regions.Select(region => region.Path.Address));
        var shards = Shards([], ["a"], ["b"]);
        Assert.Equal(regions[0], await allocation.AllocateShard(regions[0], "d", shards));
        Assert.Empty(await allocation.Rebalance(shards, Nothing));
    }

    private IImmutableDictionary<IActorRef, IImmutableList<string>> Shards(params string[][] shards) =>
        regions.Zip(shards, (region, held) => KeyValuePair.Create(region, (IImmutableList<string>)[.. held])).ToImmutableDictionary();

    /// <summary>Places where the fewest are, and moves nothing.</summary>
    private sealed class Fewest : IShardAllocationStrategy
    {
        public Task<IActorRef> AllocateShard(
            IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations) =>
            Task.FromResult(currentShardAllocations.MinBy(region => region.Value.Count).Key);

        public Task<IImmutableSet<string>> Rebalance(
            IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations, IImmutableSet<string> rebalanceInProgress) =>
            Task.FromResult(Nothing);
    }

    [SuppressMessage("Design", "MA0097", Justification = "Actors are told apart here, not put in order.")]
    private sealed class Region(int number) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(new Address("akka.tcp", "vivim", $"node{number}", 4053)) / "region";

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }
}

using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Vivim.Actors.Sharding;

namespace Vivim.Tests.Actors.Sharding;

[Collection(ActorTests.Collection)]
public sealed class HomeAllocationTests : IAsyncLifetime
{
    private readonly Members members = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await members.EndAsync();

    [Fact]
    public async Task Bound_shards_return_together_and_the_others_one_at_a_time()
    {
        var system = await members.JoinAsync("own", "akka.cluster.roles = [node]");
        var allocation = new HomeAllocation(Cluster.Get(system), _ => "node") { IsBound = id => id is "feed" or "gc" };
        var empty = Enumerable.Range(0, 2).Select(_ => system.ActorOf(Props.Empty))
            .ToImmutableDictionary(region => region, IImmutableList<string> (_) => []);
        var home = await allocation.AllocateShard(ActorRefs.Nobody, "feed", empty);
        var regions = empty.SetItem(empty.Keys.Single(region => !region.Equals(home)), ["a", "b", "feed", "gc"]);

        Assert.Equal(["a", "feed", "gc"], (await allocation.Rebalance(regions, [])).Order(StringComparer.Ordinal));
        Assert.Equal(["gc"], await allocation.Rebalance(regions, ["a", "feed"]));
    }

    [Fact]
    public async Task A_shard_without_its_home_goes_to_the_newest_version()
    {
        var old = await members.JoinAsync("old", "akka.cluster { roles = [old], app-version = \"0.9.0\" }");
        var next = await members.JoinAsync("next", "akka.cluster.app-version = \"0.10.0\"");
        var allocation = new HomeAllocation(Cluster.Get(next), shard => shard);
        var oldRegion = ((ExtendedActorSystem)next).Provider.ResolveActorRef($"{Cluster.Get(old).SelfAddress}/user/region");
        var nextRegion = next.ActorOf(Props.Empty);
        var regions = new[] { oldRegion, nextRegion }.ToImmutableDictionary(region => region, IImmutableList<string> (_) => []);
        await Eventually.Async(() =>
            Task.FromResult(Cluster.Get(next).State.Members.Count(member => member.Status == MemberStatus.Up) == 2));

        Assert.Same(oldRegion, await allocation.AllocateShard(nextRegion, "old", regions));
        for (var shard = 0; shard < 20; shard++)
        {
            Assert.Same(nextRegion, await allocation.AllocateShard(oldRegion, $"{shard}", regions));
        }
    }

    /// <summary>During a rolling restart, the coordinator's node does not know the shards of a new validator.</summary>
    [Fact]
    public async Task An_unknown_shard_goes_to_the_region_that_asks_for_it_and_stays_there()
    {
        var system = await members.JoinAsync("own", "akka.cluster.roles = [node]");
        var allocation = new HomeAllocation(Cluster.Get(system), _ => null);
        var regions = Enumerable.Range(0, 2).Select(_ => system.ActorOf(Props.Empty))
            .ToImmutableDictionary(region => region, IImmutableList<string> (_) => []);

        foreach (var asking in regions.Keys)
        {
            Assert.Same(asking, await allocation.AllocateShard(asking, "new", regions));
            Assert.Empty(await allocation.Rebalance(regions.SetItem(asking, ["new"]), []));
        }
    }
}

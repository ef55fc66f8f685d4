using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Util;

namespace Vivim.Actors.Sharding;

/// <summary>
/// Runs each shard on its home, the member with the shard's role. While the home is not up, the shard runs on another member.
/// That is one with the newest version, because a rolling upgrade will stop the others.
/// Working shards move back one at a time.
/// Rendezvous hashing chooses the substitute, so shards with the same name stay together across all regions that use this strategy.
/// </summary>
/// <param name="roleOf">
/// Returns the role of a shard's home, or null if this node does not know the shard. The coordinator runs on the oldest node, which learns
/// of a new validator last. An unknown shard therefore goes to the node that asks for it, which does know it, and stays there.
/// </param>
public sealed class HomeAllocation(Cluster cluster, Func<string, string?> roleOf) : IShardAllocationStrategy
{
    /// <summary>Whether a shard works only on its home. Such shards move together, since that interrupts no work.</summary>
    public Func<string, bool> IsBound { get; init; } = _ => false;

    /// <summary>The roles without which a member cannot do a shard's work. They count before all else.</summary>
    public Func<string, IEnumerable<string>> NeededRoles { get; init; } = _ => [];

    public Task<IActorRef> AllocateShard(
        IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations) =>
        Task.FromResult(Place(shardId, currentShardAllocations.Keys) ?? requester);

    public Task<IImmutableSet<string>> Rebalance(
        IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations, IImmutableSet<string> rebalanceInProgress)
    {
        var up = Up();
        // A region on a lost node cannot hand over. Skip it, so that its shards move when the node is removed, without a hand-over timeout.
        var astray = currentShardAllocations.Where(region => up.ContainsKey(AddressOf(region.Key)))
            .SelectMany(region => region.Value.Where(shard => Place(shard, currentShardAllocations.Keys)?.Equals(region.Key) == false))
            .Except(rebalanceInProgress, StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        var moved = astray.Where(IsBound).ToList();
        if (rebalanceInProgress.Count == 0 && astray.Find(shard => !IsBound(shard)) is { } next) moved.Add(next);
        return Task.FromResult<IImmutableSet<string>>(moved.ToImmutableHashSet(StringComparer.Ordinal));
    }

    private IActorRef? Place(string shard, IEnumerable<IActorRef> regions)
    {
        if (roleOf(shard) is not { } role) return null;
        var members = Up();
        var needed = NeededRoles(shard).ToList();
        var able = regions.Where(region => members.GetValueOrDefault(AddressOf(region))?.Roles.IsSupersetOf(needed) == true).ToList();
        return (able.Count > 0 ? able : regions)
            .OrderByDescending(region => members.TryGetValue(AddressOf(region), out var member) ? (member.HasRole(role) ? 2 : 1) : 0)
            .ThenByDescending(region => members.GetValueOrDefault(AddressOf(region))?.AppVersion ?? AppVersion.Zero)
            .ThenBy(region => Weight(shard, AddressOf(region))).First();
    }

    private Dictionary<Address, Member> Up() =>
        cluster.State.Members.Where(member => member.Status == MemberStatus.Up && !cluster.State.Unreachable.Contains(member))
            .ToDictionary(member => member.Address);

    private Address AddressOf(IActorRef region) => region.Path.Address.HasLocalScope ? cluster.SelfAddress : region.Path.Address;

    /// <summary>Uses FNV-1a, which gives the same result on every node, unlike .NET's string hash.</summary>
    private static ulong Weight(string shard, Address address)
    {
        var hash = 14_695_981_039_346_656_037UL;
        foreach (var b in Encoding.UTF8.GetBytes($"{shard} {address}")) hash = unchecked((hash ^ b) * 1_099_511_628_211UL);
        return hash;
    }
}

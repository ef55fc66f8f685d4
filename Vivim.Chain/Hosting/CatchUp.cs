using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Vivim.Actors;
using Vivim.Chain.StateSync;
using Vivim.Chain.Sync;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Hosting;

/// <summary>
/// Waits until a node that has joined others has their chain: before that it hosts nothing, whatever the reason. There is no limit, since a
/// node that is behind is of use to nobody; what it waits for is told.
/// </summary>
/// <param name="hasPeers">There are nodes beyond the cluster, which tell their heights too.</param>
internal sealed class CatchUp(ActorSystem system, ChainActors actors, bool hasPeers)
{
    private const int LogPolls = 40;

    /// <summary>How many polls the node waits for a peer's height or its proof. A network's first node would wait in vain.</summary>
    private const int PeerPolls = 40;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(20);

    private readonly Cluster cluster = Cluster.Get(system);

    /// <summary>Returns when the node's chain is as long as the others', give or take a block; at once where there are no others.</summary>
    /// <param name="tell">Is told what the node waits for, again and again.</param>
    public async Task Wait(Action<string> tell, CancellationToken cancellation)
    {
        for (var polls = 1; await Missing(polls, cancellation) is { } missing; polls++)
        {
            tell(missing);
            if (polls % LogPolls == 0) system.Log.Warning("{0}", missing);
            await Task.Delay(Poll, cancellation);
        }
    }

    /// <summary>How far a node is behind, and by what it comes up, in a sentence.</summary>
    public static string Describe(SyncProgress progress, StateSyncStatus snapshots)
    {
        var behind = $"this node is at height {progress.Height} of {progress.NetworkHeight}";
        if (!progress.IsCutOff)
            return progress.Remaining is { } left ? $"{behind}, about {left.TotalSeconds:N0} s to go" : $"{behind} and catches up";
        var next = $"{behind}, and no other node keeps block {progress.Height + 1} any more";
        if (!snapshots.Fetches) return $"{next}: set vivim.state-sync.enabled = true on this node, so that it takes a snapshot";
        return snapshots.Phase is StateSyncPhase.Asking or StateSyncPhase.Ended
            ? $"{next}: it waits for a snapshot, which the others make after "
                + "their next block unless vivim.state-sync.every-heights is 0 there"
            : $"{next}: it gets a snapshot, {snapshots.Missing} chunks to come";
    }

    /// <summary>What the node waits for; null where it has all.</summary>
    private async Task<string?> Missing(int polls, CancellationToken cancellation)
    {
        var others = Others();
        if (others.Count == 0 && !hasPeers) return null;
        var heights = others.ConvertAll(member => actors.Known.HeightOf(new PeerId(member.Address.ToString())));
        // Where nobody is ahead, nobody has a snapshot to wait for.
        if (!hasPeers && heights.TrueForAll(height => height <= actors.Heights.Current)) return null;
        var silent = heights.Count(height => height is null);
        var snapshots = await actors.StateSync.Ask<StateSyncStatus>(new ReadStateSync(), AskLimit, cancellation);
        var progress = await actors.Sync.Ask<SyncProgress>(new ReadSyncProgress(), AskLimit, cancellation);
        if (snapshots.Ended is null && !progress.IsCutOff)
            return $"this node looks for a snapshot of the state: {snapshots.Phase}, {snapshots.Missing} chunks to come";
        // Each that can be reached tells its height twice a second. Who has heard of one alone may have heard of another newcomer.
        if (silent > 0) return $"{silent} of {others.Count} other nodes have not told how long their chain is";
        if (progress.Peers == 0 && polls < PeerPolls) return "no peer has told how long its chain is";
        if (progress.HasOpenClaim && polls < PeerPolls) return "a peer claims a longer chain, and has yet to prove it";
        return progress.IsLevel ? null : Describe(progress, snapshots);
    }

    private List<Member> Others() =>
    [
        .. cluster.State.Members.Except(cluster.State.Unreachable)
            .Where(member => member.Address != cluster.SelfAddress && member.HasRole(NodeRoles.Node) && member.Status == MemberStatus.Up),
    ];
}

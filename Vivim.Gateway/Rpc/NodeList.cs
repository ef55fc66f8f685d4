using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Vivim.Actors;
using Vivim.Chain.Consensus;
using Vivim.Gateway.Node;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Rpc;

/// <summary>The nodes of the cluster and what each says runs on it.</summary>
internal static class NodeList
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);

    /// <summary>What is known of each; of one that does not answer soon, all but its validators.</summary>
    public static async Task<IReadOnlyList<V1.ClusterNode>> Of(RunningNode node, CancellationToken cancellation)
    {
        var cluster = Cluster.Get(node.System);
        var members = cluster.State.Members;
        var hosted = PromptAnswers.Gather([.. members.Select(member => Validators(node, cluster, member, cancellation))], TimeProvider.System, cancellation);
        var names = await node.NodeNames(cancellation);
        return [.. members.Zip(await hosted, (member, validators) => Describe(node, cluster, member, names.GetValueOrDefault(member.Address, ""), validators))];
    }

    private static V1.ClusterNode Describe(RunningNode node, Cluster cluster, Member member, string name, IReadOnlyList<string>? validators)
    {
        // Its name is in the database a moment after it has joined.
        var message = new V1.ClusterNode { Name = name.Length > 0 ? name : member.Address.ToString(), Member = cluster.Describe(member) };
        var height = message.Member.IsSelf ? node.Chain.Heights().Newest : node.Known.HeightOf(new PeerId(member.Address.ToString()));
        if (height is { } told) message.Height = told;
        message.Answered = validators is not null;
        message.Validators.AddRange(validators ?? []);
        return message;
    }

    /// <returns>Null where the member does not answer.</returns>
    private static async Task<IReadOnlyList<string>?> Validators(RunningNode node, Cluster cluster, Member member, CancellationToken cancellation)
    {
        if (cluster.State.Unreachable.Contains(member)) return null;
        try
        {
            var region = node.System.ActorSelection(new RootActorPath(member.Address) / "system" / "sharding" / ValidatorDelivery.Region);
            var state = await region.Ask<CurrentShardRegionState>(GetShardRegionState.Instance, AnswerLimit, cancellation);
            return [.. state.Shards.SelectMany(shard => shard.EntityIds).Select(id => Did.OfKey(new PublicKey(Convert.FromHexString(id))).ToString()).Order(StringComparer.Ordinal)];
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}

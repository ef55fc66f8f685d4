using Akka.Cluster;
using Vivim.Actors;
using Vivim.Chain.Queries;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Operations;

/// <summary>The nodes of the cluster and what each says runs on it.</summary>
internal static class NodeList
{
    /// <summary>What is known of each; of one that does not answer soon, all but its validators.</summary>
    public static async Task<IReadOnlyList<V1.ClusterNode>> Gather(ClusterNodes nodes, IChain chain, CancellationToken cancellation)
    {
        var cluster = Cluster.Get(nodes.System);
        var members = cluster.State.Members;
        var hosted = PromptAnswers.Gather([.. members.Select(ValidatorsOf)], TimeProvider.System, cancellation);
        var names = await nodes.NodeNames(cancellation);
        return [.. members.Zip(await hosted, Describe)];

        async Task<IReadOnlyList<PublicKey>?> ValidatorsOf(Member member) =>
            cluster.State.Unreachable.Contains(member) ? null : await chain.Validators.HostedBy(member.Address, cancellation);

        V1.ClusterNode Describe(Member member, IReadOnlyList<PublicKey>? validators)
        {
            var address = member.Address.ToString();
            var message = new V1.ClusterNode
            {
                // Its name is in the database a moment after it has joined.
                Name = names.GetValueOrDefault(member.Address, address),
                Member = cluster.Describe(member),
                Answered = validators is not null,
                Validators = { (validators ?? []).Select(Messages.DidOf).Order(StringComparer.Ordinal) },
            };
            var height = message.Member.IsSelf ? chain.Blocks.Newest : chain.Blocks.NewestOf(new PeerId(address));
            if (height is { } told) message.Height = told;
            return message;
        }
    }
}

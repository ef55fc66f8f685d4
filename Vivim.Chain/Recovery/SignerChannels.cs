using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Actors.Peers;
using Vivim.Chain.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Recovery;

/// <summary>The lanes on which a recovering operator asks other operators' validators, and these answer.</summary>
internal sealed class SignerChannels(PeerRouter router)
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    public PeerChannel<SignerQuery> Queries { get; } = new(
        router,
        new PeerLane("signers", SignerQuery.MaxSize) { MessagesPerSecond = 4 },
        static query => query.ToBytes(),
        SignerQuery.FromBytes);

    public PeerChannel<SignerReport> Reports { get; } = new(
        router, new PeerLane("signed", SignerReport.MaxSize), static report => report.ToBytes(), SignerReport.FromBytes);

    /// <summary>Answers each query for all of this cluster's validators. An asker's lane waits meanwhile.</summary>
    public void Serve(ActorSystem system, IReadOnlyList<PublicKey> own)
    {
        var validators = ClusterSharding.Get(system).ShardRegion(ValidatorDelivery.Region);
        Queries.ListenAndHold((peer, query) => Task.WhenAll(own.Select(async key =>
        {
            var answer = await validators.Ask<SignersReported>(new ReportSigners(key, query), ReportTimeout);
            if (answer.Report is { } report) Reports.Send(peer, report);
        })));
    }
}

using System.Runtime.CompilerServices;
using Akka.Cluster;
using Microsoft.Extensions.Logging;
using Vivim.Actors;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Social.Moderation.Reports;
using Vivim.Social.Moderation.Requests;
using Vivim.Social.Moderation.Review;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Moderation.Takedowns;
using Vivim.Social.Replicas.Graph;
using Vivim.Social.Review;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation;

/// <summary>
/// Takedowns, private reports and their queue, as a part of a node (docs/guides/moderation.md). It offers
/// <see cref="TakedownControl"/>, <see cref="TakedownAppeals"/>, <see cref="ReportIntake"/>, <see cref="QueueReview"/>
/// and <see cref="ProposalReview"/>.
/// </summary>
public sealed class ModerationPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("moderation")
    {
        Tables = ModerationData.Tables,
    };

    /// <summary>The part has no settings.</summary>
    public void CheckSettings(SettingsReader settings)
    {
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var offers = node.Offers;
        var log = node.Loggers.CreateLogger<ModerationPart>();

        yield return NodeStage.Stores;
        var tables = node.Tables.Open(ModerationData.Tables, _ => log.LogWarning(
            "takedowns are restored: if the restore had no log, check vivim takedown list, and repeat what it lacks"));
        var store = new ModerationStore(tables, node.Clock);
        node.Holdings.Erasers.Add(store.Erase);
        var filter = offers.Require<ITakedownFilter>();
        filter.Suspend();

        yield return NodeStage.Sync;
        var watch = node.Own(new TakedownWatch(node.Cluster.NodeName, store, filter, offers.Require<ITargetFiles>));
        await watch.Load(cancellation);
        await store.Write(stored => stored.Queue.Repair(stored.Takedowns.ListAppealed()));

        yield return NodeStage.Serve;
        var targets = new TargetResolver(offers.Require<IChain>());
        var content = offers.Require<IContentReview>();
        var spread = new TakedownSpread(store, watch, () => ListNodes(node), node.Clock);
        offers.Add(new TakedownControl(store, targets, offers.Require<ITargetFiles>(), spread, log));
        offers.Add(new TakedownAppeals(store, log));
        var authors = new AuthorKeys(offers.Require<IChain>(), offers.Require<IDeviceProofs>(), node.Clock);
        var intake = offers.Add(new ReportIntake(store, targets, content, authors, log));
        var decisions = offers.Require<IDecisionReview>();
        offers.Add(new ProposalReview(decisions));
        var queue = offers.Add(new QueueReview(store, content, filter, decisions, log));
        foreach (var loop in watch.Loops) node.StartLoop(loop);
        node.StartLoop(intake.ExpiryLoop);
        MeasureQueue(node, queue);
    }

    private static IEnumerable<string> ListNodes(PartContext node) =>
        NodeRoles.HostsIn(Cluster.Get(node.System).State.Members.SelectMany(member => member.Roles));

    /// <summary>Only whole days are public, so that nobody can tell from the metrics when a report arrives.</summary>
    private static void MeasureQueue(PartContext node, QueueReview queue)
    {
        var overdue = 0L;
        node.Meter.CreateObservableGauge(
            "vivim.moderation.overdue",
            () => overdue,
            description: "Items of the moderation queue from before yesterday (UTC). A fresher count would tell "
                + "when somebody reports");
        node.StartLoop(Loop.Every(TimeSpan.FromMinutes(1), "moderation-overdue", async cancellation =>
        {
            var today = node.Clock.GetUtcNow().ToUnixTimeMilliseconds() / TimeSpan.MillisecondsPerDay;
            overdue = await queue.CountBefore((today - 1) * TimeSpan.MillisecondsPerDay, cancellation);
        }));
    }
}

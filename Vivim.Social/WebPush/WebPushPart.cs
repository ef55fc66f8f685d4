using System.Runtime.CompilerServices;
using Akka.Cluster;
using Microsoft.Extensions.Logging;
using Vivim.Actors;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Delivery;
using Vivim.Social.WebPush.Sources;
using Vivim.Social.WebPush.Subscriptions;

namespace Vivim.Social.WebPush;

/// <summary>
/// Notifications for closed browsers, as a part of a node (docs/spec/web-push.md). It offers
/// <see cref="SubscriptionRegistry"/>.
/// </summary>
public sealed class WebPushPart : INodePart
{
    /// <summary>Whose turns the part's reads take.</summary>
    internal const string Origin = "web-push";

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("web-push")
    {
        Tables = WebPushData.Tables,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => PushService.ReadAll(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var offers = node.Offers;
        var services = PushService.ReadAll(node.Settings);

        yield return NodeStage.Stores;
        var store = node.Tables.Open(WebPushData.Tables);
        node.Holdings.AddEraser(store, SubscriptionTable.Erasure);

        yield return NodeStage.Serve;
        var chain = offers.Require<IChain>();
        var registry = offers.Add(new SubscriptionRegistry(store, chain, services, node.Clock));

        // After the restore of a backup without the key, every browser would have to subscribe again.
        if (node.IsFounder) await registry.GetKey(cancellation);

        var social = offers.Require<ISocialReader>();
        var client = node.Own(new PushClient(node.Clock));
        var filter = new AlertFilter(social, offers.Require<IResidents>());
        var sender = new PushSender(registry, filter, client, node.Measure, node.Loggers.CreateLogger<WebPushPart>(), node.Clock);
        node.StartLoop(sender.Loop);
        node.StartLoop(new ChatAlerts(offers.Require<IArrivals>(), registry, social, sender, node.Clock).Loop);

        var mentions = new MentionAlerts(chain, social, registry, sender);
        var approvals = new ApprovalAlerts(offers.Require<IApprovalRequests>(), registry, sender, node.Clock);
        var cluster = Cluster.Get(node.System);
        Follow("web-push-chain", mentions.Advance);
        Follow("web-push-approvals", approvals.Advance);

        // Every node sees these sources, so only the leader follows them.
        void Follow(string name, Func<string?, CancellationToken, Task<SourceProgress>> advance)
        {
            var cursor = new SourceCursor(name, store, node.Clock);
            node.StartLoop(Loop.Every(PollInterval, name, token =>
            {
                var isLeader = cluster.State.RoleLeader(NodeRoles.Node) == cluster.SelfAddress;
                return isLeader ? cursor.Move(advance, token) : cursor.Release();
            }));
        }
    }
}

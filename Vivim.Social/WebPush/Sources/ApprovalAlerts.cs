using System.Globalization;
using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Delivery;
using Vivim.Social.WebPush.Subscriptions;

namespace Vivim.Social.WebPush.Sources;

/// <summary>Follows the decision log, and makes alerts of the acts for which people's AI clients need an approval.</summary>
internal sealed class ApprovalAlerts(
    IApprovalRequests requests, SubscriptionRegistry registry, PushSender sender, TimeProvider clock)
{
    /// <inheritdoc cref="SourceCursor.Move"/>
    public async Task<SourceProgress> Advance(string? cursor, CancellationToken cancellation)
    {
        var after = cursor is null ? long.MaxValue : long.Parse(cursor, CultureInfo.InvariantCulture);
        var asked = await requests.ListAskedOwners(after, cancellation);
        var alert = new Alert(AlertKind.Approval, clock.GetUtcNow().ToUnixTimeMilliseconds());
        foreach (var browsers in await registry.List(asked.Owners, cancellation))
        {
            await sender.Enqueue(browsers, alert, cancellation);
        }

        return new SourceProgress(asked.Through.ToString(CultureInfo.InvariantCulture), HasAlerted: asked.Owners.Count > 0);
    }
}

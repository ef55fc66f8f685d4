using Vivim.Social.Messaging.Queries;

namespace Vivim.Social.Messaging.Operators;

/// <inheritdoc/>
internal sealed class DeliveryControl(DeliveryMonitor monitor, OperatorLinks links, OperatorDialer dialer, Relay relay)
    : IDeliveries
{
    public IReadOnlyList<StuckDelivery> ListStuck() => [.. monitor.Overdue.Select(Describe)];

    public async Task<StuckDelivery?> Check(string @operator, CancellationToken cancellation)
    {
        await monitor.Refresh(cancellation);
        return monitor.Overdue.Contains(@operator) ? Describe(@operator) : null;
    }

    public void Retry(string @operator)
    {
        dialer.SearchNow(@operator);
        relay.ScanNow();
    }

    private StuckDelivery Describe(string name)
    {
        var isLinked = links.IsLinked(name);
        var peer = links.Locate(name).FirstOrDefault()?.PeerId ?? "";
        return new StuckDelivery(name, FindCause(), peer, CanRetry: isLinked || dialer.IsEnabled);

        string FindCause()
        {
            if (isLinked) return relay.FindProblem(name) ?? "it is connected, but has not taken them";

            // A node that dials only named peers has had this link, so its settings are not at fault.
            if (!dialer.IsEnabled && peer.Length > 0) return "its peer is no longer connected";
            return $"it is not connected: {dialer.FindProblem(name) ?? "the search for it goes on"}";
        }
    }
}

using Microsoft.Extensions.Logging;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Libp2p;

/// <summary>
/// Measures the routes of the peers that this node has dialled, and moves a connection when another route is clearly
/// better. Without it, a node that has fallen back would stay on the fallback for ever.
/// </summary>
internal sealed class RouteMonitor(Connector connector, Dialer dialer, ConnectionContext context)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan HelloPoll = TimeSpan.FromMilliseconds(50);

    /// <summary>The time that the lanes of a replaced connection get to send what waits in them.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(5);

    /// <summary>Each peer has a review of its own, so that a silent address delays no other peer.</summary>
    /// <param name="listOpen">Lists the open connections, oldest first.</param>
    public Loop CreateLoop(Func<IEnumerable<IConnection>> listOpen) => Loop.Tick(Interval, "routes", step =>
    {
        foreach (var connection in listOpen().Where(one => !one.IsInbound).Reverse().DistinctBy(one => one.Peer))
        {
            step.Fork(connection.Peer, stopping => TryReview(connection, stopping));
        }
    });

    private async Task TryReview(IConnection current, CancellationToken stopping)
    {
        try
        {
            await Review(current, stopping);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            context.Log.LogDebug("the connection stays at {Address}: {Failure}", current.Address, e.Message);
        }
    }

    private async Task Review(IConnection current, CancellationToken stopping)
    {
        var peer = current.Peer;
        var due = context.Routes.ListDue(peer, current.Address);
        await Task.WhenAll(due.Select(address => Measure(peer, address, stopping)));
        // The first dial often falls into a node's start, and seems slow for that reason alone.
        if (context.Routes.Select(peer).IsSlow(current.Address)) await Measure(peer, current.Address, stopping);
        var better = context.Routes.Select(peer).FindBetter(current.Address);
        if (better is null || current.Closed.IsCompleted) return;

        var next = await dialer.Dial(peer, [better], stopping);
        if (context.Routes.Contains(peer, next.Address)) await HandOver(current, next, stopping);
        else await next.Close("the peer is no longer wanted at this address");
    }

    private async Task Measure(PeerId peer, Multiaddr address, CancellationToken stopping)
    {
        try
        {
            await connector.Probe(peer, address, stopping);
        }
        catch (AttemptException)
        {
            // The route table has the cause.
        }
    }

    /// <summary>The old connection stays until the new one has said hello, so that the peer is never absent.</summary>
    private async Task HandOver(IConnection old, Libp2pConnection next, CancellationToken stopping)
    {
        while (old.IsActive && !next.IsActive && next.IsOpen && next.Age < context.Limits.HandshakeLimit)
        {
            await Task.Delay(HelloPoll, context.Clock, stopping);
        }

        if (next.IsOpen && (next.IsActive || !old.IsActive))
        {
            context.Log.LogInformation("the peer {Peer} is now reached at {Address}", next.Peer, next.Address);
            if (old.IsActive) await Task.Delay(DrainTime, context.Clock, stopping);
            if (next.IsOpen) await old.Close($"a connection over {next.Transport.ToName()} replaces this one");
            return;
        }

        context.Routes.NoteBreak(next.Peer, next.Address, "the hello did not get through", next.Age);
        await next.Close("the hello did not get through");
    }
}

using Microsoft.Extensions.Logging;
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

    /// <param name="listOpen">Lists the open connections, oldest first.</param>
    public async Task Run(Func<IEnumerable<IConnection>> listOpen, CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Interval, context.Clock);
        try
        {
            while (await timer.WaitForNextTickAsync(stopping))
            {
                var dialled = listOpen().Where(connection => !connection.IsInbound).Reverse();
                await Task.WhenAll(dialled.DistinctBy(one => one.Peer).Select(one => Review(one, stopping)));
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    private async Task Review(IConnection current, CancellationToken stopping)
    {
        var peer = current.Peer;
        await Task.WhenAll(context.Routes.ListDue(peer).Select(address => Measure(peer, address, stopping)));
        if (current.Closed.IsCompleted || context.Routes.Select(peer).FindBetter(current.Address) is not { } better) return;
        try
        {
            await HandOver(current, await dialer.Dial(peer, [better], stopping), stopping);
        }
        catch (DialException e)
        {
            context.Log.LogDebug("the connection stays at {Address}: {Failure}", current.Address, e.Message);
        }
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
            await old.Close($"a connection over {next.Transport.ToName()} replaces this one");
            return;
        }

        context.Routes.NoteBreak(next.Peer, next.Address, "the hello did not get through", next.Age);
        await next.Close("the hello did not get through");
    }
}

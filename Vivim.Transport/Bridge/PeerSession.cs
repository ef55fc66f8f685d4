using System.Collections.Concurrent;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Bridge;

/// <summary>The lanes of one connection. They carry nothing before the peer's hello is accepted. Thread-safe.</summary>
internal sealed class PeerSession(IConnection connection, BridgeContext context)
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, OutboundLane> outbound = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> inbound = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsGreeted => greeted.Task.IsCompleted;

    /// <returns>False if the session was greeted before.</returns>
    public bool Greet() => greeted.TrySetResult();

    public void Send(PeerEnvelope envelope)
    {
        OutboundLane? lane;
        lock (gate)
        {
            if (!outbound.TryGetValue(envelope.Channel, out lane))
                _ = Task.Run((outbound[envelope.Channel] = lane = new OutboundLane(connection, envelope.Channel, context)).Run);
        }

        lane.Send(envelope);
    }

    /// <summary>Handles a stream that the peer has opened for a lane.</summary>
    public async Task Receive(PeerStream stream, PeerLane lane, CancellationToken cancellation)
    {
        // Each stream begins with a full burst, so reopening must not be a way around the rate.
        if (!inbound.TryAdd(lane.Channel, true)) context.Book.Penalize(connection.Peer, Penalty.Minor, $"reopened the lane {lane.Channel}");
        try
        {
            // The listener opens its lanes as soon as it has answered, and they may overtake that answer.
            await greeted.Task.WaitAsync(context.StallLimit, context.Clock, cancellation);
        }
        catch (TimeoutException)
        {
            context.Book.Penalize(connection.Peer, Penalty.Major, "opened a lane without a hello");
            stream.Reset();
            return;
        }

        await new InboundLane(stream, lane, context).Run(cancellation);
    }
}

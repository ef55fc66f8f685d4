using Akka.Streams;
using Akka.Streams.Dsl;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Bridge;

/// <summary>
/// Carries the channels with <see cref="PeerLane.IsAcknowledged"/> as the transport's messages, which outlast a
/// connection. They need no hello, because a repeat may overtake that of the next connection. Thread-safe.
/// </summary>
internal sealed class AcknowledgedLanes(ITransport transport, BridgeContext context)
{
    /// <summary>For all peers together. Beyond it the transport's queue fills, and then it stops acknowledging.</summary>
    private const int Concurrency = 32;

    private readonly Dictionary<string, PeerLane> lanes = context.Router.Lanes
        .Where(lane => lane.IsAcknowledged)
        .ToDictionary(lane => lane.Channel, StringComparer.Ordinal);

    /// <summary>Begins to hand the transport's messages to the router.</summary>
    public void Start()
    {
        if (lanes.Count == 0) return;
        var queue = Source.Queue<PeerEnvelope>(bufferSize: 1, OverflowStrategy.Backpressure)
            .SelectAsyncUnordered(Concurrency, envelope => Task.Run(() => Deliver(envelope)))
            .To(Sink.Ignore<bool>())
            .Run(context.Materializer);
        transport.OnMessage(message => queue.OfferAsync(new PeerEnvelope(message.Peer, message.Topic, message.Payload)));
    }

    /// <returns>False if the envelope must take its lane's stream.</returns>
    public bool TrySend(PeerEnvelope envelope)
    {
        if (envelope.Peer.IsGroup || !lanes.ContainsKey(envelope.Channel)) return false;
        var message = new TransportMessage(envelope.Peer, envelope.Channel, envelope.Bytes);

        // The transport refuses at once what is too large, or has no room.
        return transport.Send(message, CancellationToken.None) is not { IsCompletedSuccessfully: true, Result: SendResult.Failed };
    }

    private async Task<bool> Deliver(PeerEnvelope envelope)
    {
        var isAllowed = envelope.Bytes.Length <= lanes.GetValueOrDefault(envelope.Channel)?.MaxMessageBytes;
        if (isAllowed) await context.Router.Receive(envelope);
        else context.Router.Drop(envelope, "no-listener");
        return isAllowed;
    }
}

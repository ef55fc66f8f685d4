using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>
/// The one way between this node and all others: the members of its cluster, and the nodes of other operators. It knows channels of bytes,
/// and no protocol. It forwards nothing, so each member needs its own link to outsiders. Thread-safe.
/// </summary>
/// <param name="log">Gets a line at the level DEBUG for each envelope that is dropped.</param>
public sealed class PeerRouter(ILogger? log = null)
{
    private static readonly Counter<long> Dropped = new Meter("Vivim.Peers").CreateCounter<long>(
        "vivim.envelopes.dropped", description: "Envelopes from or to other nodes that this node could not pass on, by reason");

    private readonly ConcurrentDictionary<string, Action<PeerEnvelope>> listeners = new(StringComparer.Ordinal);
    private volatile MemberLink? members;
    private volatile IPeerLink? outsiders;

    /// <summary>Whether a link leads beyond the cluster.</summary>
    public bool HasOutsiders => outsiders is not null;

    /// <summary>Reaches the members of the cluster from now on.</summary>
    /// <returns>The actor that takes their envelopes.</returns>
    public IActorRef ConnectMembers(ActorSystem system)
    {
        members = new MemberLink(system);
        Action<PeerEnvelope> deliver = Deliver;
        return system.ActorOf(Props.Create(() => new MemberInbox(deliver)), MemberInbox.Name);
    }

    /// <summary>Reaches the nodes of other operators from now on. The link hands their envelopes to <see cref="Receive"/>.</summary>
    /// <exception cref="InvalidOperationException">There is such a link already.</exception>
    public void ConnectOutsiders(IPeerLink link) =>
        outsiders = HasOutsiders ? throw new InvalidOperationException("the node has a link to other operators already") : link;

    /// <summary>Sends an envelope by the links that reach its peer.</summary>
    public void Send(PeerEnvelope envelope)
    {
        if (envelope.Peer == PeerId.Everybody)
        {
            members?.Send(envelope);
            outsiders?.Send(envelope);
        }
        else if ((envelope.Peer.IsMember ? members : outsiders) is { } link) link.Send(envelope);
        else Drop(envelope, "no-link");
    }

    /// <summary>Takes an outsider's envelope. An outsider can speak neither as a member nor as a group.</summary>
    public void Receive(PeerEnvelope envelope)
    {
        if (envelope.Peer.IsMember || envelope.Peer.IsGroup) Drop(envelope, "false-name");
        else Deliver(envelope);
    }

    internal void Listen(string channel, Action<PeerEnvelope> listener) => listeners[channel] = listener;

    private void Deliver(PeerEnvelope envelope)
    {
        try
        {
            if (listeners.TryGetValue(envelope.Channel, out var listener)) listener(envelope);
            else Drop(envelope, "no-listener");
        }
        catch (MalformedException)
        {
            Drop(envelope, "malformed");
        }
    }

    private void Drop(PeerEnvelope envelope, string reason)
    {
        Dropped.Add(1, new KeyValuePair<string, object?>("reason", reason));
        log?.LogDebug(
            "dropped an envelope of the channel {Channel} and the peer {Peer}: {Reason}", envelope.Channel, envelope.Peer, reason);
    }
}

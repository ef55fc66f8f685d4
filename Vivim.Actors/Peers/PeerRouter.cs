using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>
/// The only route between this node and its peers: cluster members and other operators' nodes.
/// The router carries bytes on named channels and knows no protocol. It does not relay, so each member needs its own link to outsiders.
/// Thread-safe.
/// </summary>
/// <param name="log">Logs each dropped envelope at DEBUG level.</param>
public sealed class PeerRouter(ILogger? log = null)
{
    private static readonly Counter<long> Dropped = new Meter("Vivim.Peers").CreateCounter<long>(
        "vivim.envelopes.dropped", description: "Envelopes from or to other nodes that this node could not pass on, by reason");

    private readonly ConcurrentDictionary<string, Action<PeerEnvelope>> listeners = new(StringComparer.Ordinal);
    private volatile MemberLink? members;
    private volatile IPeerLink? outsiders;

    /// <summary>Whether a link leads beyond the cluster.</summary>
    public bool HasOutsiders => outsiders is not null;

    /// <summary>Connects the router to the members of the cluster.</summary>
    /// <returns>The actor that receives the members' envelopes.</returns>
    public IActorRef ConnectMembers(ActorSystem system)
    {
        members = new MemberLink(system);
        Action<PeerEnvelope> deliver = Deliver;
        return system.ActorOf(Props.Create(() => new MemberInbox(deliver)), MemberInbox.Name);
    }

    /// <summary>Connects the router to other operators' nodes. The link hands their envelopes to <see cref="Receive"/>.</summary>
    /// <exception cref="InvalidOperationException">A link to outsiders already exists.</exception>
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

    /// <summary>Receives an outsider's envelope. Drops the envelope if it claims to come from a member or a group.</summary>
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

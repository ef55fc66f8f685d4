using System.Collections.Concurrent;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Social.Content;

/// <summary>One node's connections to outsiders, for content alone. It has no limits of its own.</summary>
internal sealed class ContentLink : IPeerLink
{
    private readonly ConcurrentDictionary<PeerId, (bool IsProtected, Action<ContentMessage> Deliver)> peers = new();

    public PeerId Self { get; } = NewId();

    public IReadOnlyList<PeerId> Peers => [.. peers.Keys];

    public ConcurrentQueue<(PeerId Peer, Penalty Penalty)> Penalties { get; } = [];

    public static PeerId NewId() => PeerId.OfEncodedKey(Guid.NewGuid().ToByteArray());

    public void Add(PeerId peer, bool isProtected, Action<ContentMessage> deliver) => peers[peer] = (isProtected, deliver);

    /// <summary>Connects an outsider that answers nothing, and only collects what it gets.</summary>
    public (PeerId Id, ConcurrentQueue<ContentMessage> Inbox) AddSilent(bool isProtected)
    {
        var (id, inbox) = (NewId(), new ConcurrentQueue<ContentMessage>());
        Add(id, isProtected, inbox.Enqueue);
        return (id, inbox);
    }

    public void Send(PeerEnvelope envelope) => peers[envelope.Peer].Deliver(ContentMessage.FromBytes(envelope.Bytes.Span));

    public void Penalize(PeerId peer, Penalty penalty, string reason) => Penalties.Enqueue((peer, penalty));

    public void Protect(PeerId peer) => throw new NotSupportedException();

    public bool IsProtected(PeerId peer) => peers.GetValueOrDefault(peer).IsProtected;
}

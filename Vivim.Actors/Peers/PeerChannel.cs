using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>The messages of one protocol between nodes. Thread-safe.</summary>
public sealed class PeerChannel<T>
{
    private readonly PeerRouter router;
    private readonly string name;
    private readonly Func<T, byte[]> encode;
    private readonly Func<ReadOnlySpan<byte>, T> decode;

    /// <summary>Declares the channel's lane. Do this by the stage Cluster, because the link then tells its peers what it speaks.</summary>
    /// <param name="decode">Throws <see cref="MalformedException"/> if the bytes are not a valid message. The sender is penalized.</param>
    public PeerChannel(PeerRouter router, PeerLane lane, Func<T, byte[]> encode, Func<ReadOnlySpan<byte>, T> decode)
        : this(router, lane.Channel, encode, decode) => router.Declare(lane);

    /// <summary>Creates a channel between the members of the cluster. It has no lane, so no outsider can use it.</summary>
    public PeerChannel(PeerRouter router, string memberChannel, Func<T, byte[]> encode, Func<ReadOnlySpan<byte>, T> decode)
    {
        this.router = router;
        this.encode = encode;
        this.decode = decode;
        name = memberChannel;
    }

    /// <summary>Whether a peer is neither a member nor protected. Anybody can make any number of strangers.</summary>
    public bool IsStranger(PeerId peer) => !peer.IsMember && router.Outsiders?.IsProtected(peer) != true;

    /// <summary>Lowers an outsider's score. Members have none. See <see cref="IPeerLink.Penalize"/>.</summary>
    public void Penalize(PeerId peer, Penalty penalty, string reason)
    {
        if (!peer.IsMember) router.Outsiders?.Penalize(peer, penalty, reason);
    }

    /// <summary>Sends a message, which may get lost.</summary>
    public void Send(PeerId to, T message) => router.Send(new PeerEnvelope(to, name, encode(message)));

    /// <summary>Sends a message to an outsider over another member's connection. The outsider takes that member for the sender.</summary>
    public void SendVia(PeerId member, PeerId to, T message) => router.SendVia(member, new PeerEnvelope(to, name, encode(message)));

    /// <summary>Sets the channel's listener, replacing any previous listener.</summary>
    /// <param name="listener">Receives the sender and the message. It runs on the link's thread, so it must not block.</param>
    public void Listen(Action<PeerId, T> listener) => ListenAndHold((from, message) =>
    {
        listener(from, message);
        return Task.CompletedTask;
    });

    /// <summary>As <see cref="Listen"/>. An outsider's message holds its place in the lane until the listener's task ends.</summary>
    public void ListenAndHold(Func<PeerId, T, Task> listener) =>
        router.Listen(name, envelope => listener(envelope.Peer, decode(envelope.Bytes.Span)));
}

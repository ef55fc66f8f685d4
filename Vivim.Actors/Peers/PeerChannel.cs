using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>The messages of one protocol between nodes. Thread-safe.</summary>
/// <param name="decode">Throws <see cref="MalformedException"/> for bytes that are no message; the router counts those.</param>
public sealed class PeerChannel<T>(PeerRouter router, string name, Func<T, byte[]> encode, Func<ReadOnlySpan<byte>, T> decode)
{
    /// <summary>Sends a message, which may get lost.</summary>
    public void Send(PeerId to, T message) => router.Send(new PeerEnvelope(to, name, encode(message)));

    /// <summary>Gives the channel's messages to a listener, in place of the former one.</summary>
    /// <param name="listener">Gets the sender too. It runs on the link's thread, so it must not wait.</param>
    public void Listen(Action<PeerId, T> listener) => router.Listen(name, envelope => listener(envelope.Peer, decode(envelope.Bytes.Span)));
}

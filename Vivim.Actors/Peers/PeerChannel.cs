using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>The messages of one protocol between nodes. Thread-safe.</summary>
/// <param name="decode">
/// Throws <see cref="MalformedException"/> if the bytes are not a valid message. The router counts these failures.
/// </param>
public sealed class PeerChannel<T>(PeerRouter router, string name, Func<T, byte[]> encode, Func<ReadOnlySpan<byte>, T> decode)
{
    /// <summary>Sends a message, which may get lost.</summary>
    public void Send(PeerId to, T message) => router.Send(new PeerEnvelope(to, name, encode(message)));

    /// <summary>Sets the channel's listener, replacing any previous listener.</summary>
    /// <param name="listener">Receives the sender and the message. It runs on the link's thread, so it must not block.</param>
    public void Listen(Action<PeerId, T> listener) => router.Listen(name, envelope => listener(envelope.Peer, decode(envelope.Bytes.Span)));
}

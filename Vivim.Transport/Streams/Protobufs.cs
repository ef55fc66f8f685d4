using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Streams;

/// <summary>Writes protobuf messages, and reads a peer's with the exception that every other decoder throws.</summary>
internal static class Protobufs
{
    /// <summary>Writes a message as one frame.</summary>
    public static ValueTask WriteMessage(this Stream stream, IMessage message, CancellationToken cancellation) =>
        stream.WriteFrame(message.ToByteArray(), cancellation);

    /// <summary>Reads one frame as a message.</summary>
    /// <exception cref="MalformedException">The frame is too long, or is no such message.</exception>
    public static async Task<T> ReadMessage<T>(
        this Stream stream, MessageParser<T> parser, int maxBytes, CancellationToken cancellation)
        where T : IMessage<T> => parser.Read(await stream.ReadFrame(maxBytes, cancellation));

    /// <summary>A peer as the protocols of routing name it.</summary>
    public static V1.PeerAddresses Describe(PeerId peer, IEnumerable<Multiaddr> addresses) => new()
    {
        Id = ByteString.CopyFrom(peer.ToBytes()),
        Addrs = { addresses.Select(Encode) },
    };

    public static ByteString Encode(Multiaddr address) => ByteString.CopyFrom(address.ToBytes());

    /// <exception cref="MalformedException">The bytes are no such message.</exception>
    public static T Read<T>(this MessageParser<T> parser, ReadOnlySpan<byte> bytes)
        where T : IMessage<T>
    {
        try
        {
            return parser.WithDiscardUnknownFields(true).ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new MalformedException($"the bytes are no {typeof(T).Name}: {e.Message}");
        }
    }
}

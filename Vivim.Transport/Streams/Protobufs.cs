using Google.Protobuf;
using Vivim.Protocol.Encoding;

namespace Vivim.Transport.Streams;

/// <summary>Reads a peer's protobuf messages, with the exception that every other decoder throws.</summary>
internal static class Protobufs
{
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

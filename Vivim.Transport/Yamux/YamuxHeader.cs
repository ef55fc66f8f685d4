using System.Buffers.Binary;
using Vivim.Protocol.Encoding;

namespace Vivim.Transport.Yamux;

internal enum FrameType : byte
{
    Data = 0,
    WindowUpdate = 1,
    Ping = 2,
    GoAway = 3,
}

[Flags]
internal enum FrameFlags : ushort
{
    None = 0,
    Syn = 1,
    Ack = 2,
    Fin = 4,
    Rst = 8,
}

/// <summary>The 12 bytes that begin every frame (libp2p/specs, yamux, "Framing").</summary>
/// <param name="Length">By type: the bytes that follow, the window's growth, a ping's number, or an error code.</param>
internal readonly record struct YamuxHeader(FrameType Type, FrameFlags Flags, uint StreamId, uint Length)
{
    public const int Size = 12;

    /// <exception cref="MalformedException">The version or the type is unknown.</exception>
    public static YamuxHeader Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var version = reader.U8();
        var header = new YamuxHeader((FrameType)reader.U8(), (FrameFlags)reader.U16(), reader.U32(), reader.U32());
        return version == 0 && header.Type <= FrameType.GoAway
            ? header
            : throw new MalformedException($"a yamux frame has the version {version} and the type {(byte)header.Type}");
    }

    public void Write(Span<byte> into)
    {
        (into[0], into[1]) = (0, (byte)Type);
        BinaryPrimitives.WriteUInt16BigEndian(into[2..], (ushort)Flags);
        BinaryPrimitives.WriteUInt32BigEndian(into[4..], StreamId);
        BinaryPrimitives.WriteUInt32BigEndian(into[8..], Length);
    }
}

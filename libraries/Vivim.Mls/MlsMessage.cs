namespace Vivim.Mls;

internal enum WireFormat : ushort
{
    PublicMessage = 1,
    PrivateMessage = 2,
    Welcome = 3,
    GroupInfo = 4,
    KeyPackage = 5,
}

/// <summary>The envelope that gives every message its protocol version and wire format (RFC 9420 §6).</summary>
internal static class MlsMessage
{
    /// <summary>The protocol version mls10.</summary>
    public const ushort Version = 1;

    public static void ReadVersion(ref TlsReader reader)
    {
        var version = reader.ReadUInt16();
        if (version != Version) throw MlsException.Unsupported($"protocol version {version}");
    }

    public static WireFormat PeekWireFormat(ReadOnlySpan<byte> message)
    {
        var reader = new TlsReader(message);
        return ReadHeader(ref reader);
    }

    public static T Decode<T>(ReadOnlySpan<byte> message, WireFormat expected, ReadValue<T> read)
    {
        var reader = new TlsReader(message);
        var format = ReadHeader(ref reader);
        if (format != expected) throw new MlsException($"expected wire format {expected}, but found {format}");
        return TlsReader.Decode(reader.Remaining, read);
    }

    public static byte[] Encode(WireFormat format, Action<TlsWriter> write) => TlsWriter.Encode(writer =>
    {
        writer.WriteUInt16(Version);
        writer.WriteUInt16((ushort)format);
        write(writer);
    });

    private static WireFormat ReadHeader(ref TlsReader reader)
    {
        ReadVersion(ref reader);
        return (WireFormat)reader.ReadUInt16();
    }
}

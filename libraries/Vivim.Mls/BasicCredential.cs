namespace Vivim.Mls;

/// <summary>Encodes a basic credential (RFC 9420 §5.3), which is an identity that the application interprets.</summary>
internal static class BasicCredential
{
    public const ushort Type = 1;

    private const ushort X509Type = 2;

    public static byte[] Read(ref TlsReader reader)
    {
        var type = reader.ReadUInt16();
        return type == Type ? reader.ReadOpaque() : throw MlsException.Unsupported(Describe(type));
    }

    public static void Write(TlsWriter writer, byte[] identity)
    {
        writer.WriteUInt16(Type);
        writer.WriteOpaque(identity);
    }

    /// <summary>Names another type of credential.</summary>
    public static string Describe(ushort type) =>
        type == X509Type ? "X.509 credentials" : $"credential type 0x{type:X4}";
}
